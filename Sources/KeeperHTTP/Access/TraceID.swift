public import KeeperCore

/// Names one request of a caller on every node that has to do with it, for whoever reads later what was done.
///
/// Nothing is decided by it.
public struct TraceID: Hashable, Sendable, CustomStringConvertible {
    private static let digits = 16
    private static let longestName = 64

    /// The node that was asked first.
    public let node: NodeName
    /// Drawn by lot.
    public let number: UInt64

    /// Names a request that has come to `node`.
    public init(node: NodeName, number: UInt64) {
        self.node = node
        self.number = number
    }

    /// Reads the form that `description` writes; nil if it is not of that form.
    public init?(_ text: String) {
        guard let dash = text.lastIndex(of: "-") else { return nil }
        let (name, digits) = (text[..<dash], text[dash...].dropFirst())
        guard (1...Self.longestName).contains(name.utf8.count), digits.utf8.count == Self.digits,
            let number = UInt64(digits, radix: 16)
        else { return nil }
        self.init(node: NodeName(String(name)), number: number)
    }

    /// The name of the node and the number in hexadecimal digits: `a-0f3c9d11e2b4a877`.
    public var description: String {
        let digits = String(number, radix: 16)
        return "\(node)-\(String(repeating: "0", count: Self.digits - digits.count))\(digits)"
    }
}
