/// A string with its own type, so that an appid cannot be passed as a node's name.
///
/// Nothing is validated here. That is the job of the code that parses the input.
package protocol Name: RawRepresentable<String>, Hashable, Comparable, Codable, Sendable, CustomStringConvertible {
    init(rawValue: String)
}

extension Name {
    package init(_ rawValue: String) { self.init(rawValue: rawValue) }

    package var description: String { rawValue }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// An appid as issued by WeChat or, for a WeCom application, the name that the operator chose.
package struct AppID: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// The value of `node.id`, which stays the same across restarts.
package struct NodeName: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// Identifies a token, an account or a setting: 16 hexadecimal digits of a hash that the shell computes.
package struct Fingerprint: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}
