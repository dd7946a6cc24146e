/// A string with a type of its own, so that an appid cannot be passed as a node's name.
///
/// Nothing is checked here; whoever reads the text from outside does that.
package protocol Name: RawRepresentable<String>, Hashable, Comparable, Codable, Sendable, CustomStringConvertible {
    init(rawValue: String)
}

extension Name {
    package init(_ rawValue: String) { self.init(rawValue: rawValue) }

    package var description: String { rawValue }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// An appid as WeChat spells it or, for a WeCom application, the name that the operator chose.
package struct AppID: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// The value of `node.id`, which stays the same across restarts.
package struct NodeName: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// Identifies a token without revealing it: 16 hexadecimal digits of an HMAC-SHA256 under the cluster secret.
package struct Fingerprint: Name {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }
}
