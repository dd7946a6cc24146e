import Basics
import FoundationEssentials

/// Hides traffic from whoever can read the store, and keeps them from adding to it.
///
/// What is sealed is a table: lines of fields, with tabs between them. Other versions read these tables, so a new field
/// goes at the end of its line, and a reader ignores the fields that it does not know.
struct TrafficSeal: Sendable {
    private static let idBytes = 8
    private static let tab = UInt8(ascii: "\t")
    private static let newline = UInt8(ascii: "\n")

    private let sealKey: [UInt8]
    private let idKey: [UInt8]

    init(secret: Secret, cluster: String) {
        let rootKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper traffic \(cluster)")
        sealKey = Crypto.deriveKey(from: rootKey, purpose: "seal")
        idKey = Crypto.deriveKey(from: rootKey, purpose: "id")
    }

    /// A name for the store that every node derives alike, and that says nothing about what it stands for.
    func id(of fields: [String]) -> String {
        Crypto.hmac(fields.joined(separator: "\t").utf8, key: idKey).prefix(Self.idBytes).hex
    }

    /// The table in Base64; no field may hold a tab or a newline.
    func seal(_ lines: [[String]], for purpose: String) -> String {
        var plain: [UInt8] = []
        for fields in lines {
            for field in fields {
                plain.append(contentsOf: field.utf8)
                plain.append(Self.tab)
            }
            plain.append(Self.newline)
        }
        return Data(Crypto.seal(plain, key: sealKey, context: purpose)).base64EncodedString()
    }

    /// The table in `text`; it is empty unless a node of this cluster has sealed it for this purpose.
    func open(_ text: String, for purpose: String) -> [[String]] {
        guard let sealed = Data(base64Encoded: text) else { return [] }
        guard let plain = Crypto.open([UInt8](sealed), key: sealKey, context: purpose) else { return [] }
        return plain.split(separator: Self.newline).map { line in
            line.split(separator: Self.tab, omittingEmptySubsequences: false).dropLast().map { String(utf8: $0) }
        }
    }
}
