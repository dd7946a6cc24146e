/// A string with a type of its own, so that an appid cannot be passed as a node's name.
package protocol Name: RawRepresentable<String>, Hashable, Comparable, Codable, Sendable, CustomStringConvertible {
    /// Wraps text that the caller has already checked.
    init(rawValue: String)
}

extension Name {
    /// Wraps text that the caller has already checked.
    package init(_ rawValue: String) { self.init(rawValue: rawValue) }
    /// The text itself.
    package var description: String { rawValue }
    /// Alphabetical order.
    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// Names a credential: an appid for a token, `APPID#TYPE` for a ticket.
package struct AppID: Name {
    /// The name as WeChat spells it.
    package let rawValue: String
    /// Wraps a checked appid.
    package init(rawValue: String) { self.rawValue = rawValue }
    /// The name of one of this app's tickets.
    package func ticket(_ type: TicketType) -> AppID { AppID("\(rawValue)#\(type.rawValue)") }
    /// Whether this names a ticket, which callers may not use as an appid.
    package var isTicket: Bool { rawValue.utf8.contains(UInt8(ascii: "#")) }
    /// The app that this credential belongs to.
    package var app: AppID { isTicket ? AppID(String(rawValue.prefix { $0 != "#" })) : self }
    /// `token`, or a ticket's type followed by `ticket`; Chinese uses the same words.
    package var noun: String { isTicket ? "\(rawValue.drop { $0 != "#" }.dropFirst()) ticket" : "token" }
}

/// A node's name, which stays the same across restarts.
package struct NodeName: Name {
    /// The value of `node.id`.
    package let rawValue: String
    /// Wraps a checked name.
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// Identifies a token without revealing it.
package struct Fingerprint: Name {
    /// 16 hexadecimal digits of an HMAC-SHA256 under the cluster secret.
    package let rawValue: String
    /// Wraps digits that the shell computed.
    package init(rawValue: String) { self.rawValue = rawValue }
}

/// An access token or a ticket; prints as `<redacted>`.
package struct Token: Hashable, Codable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The value itself.
    package let secret: String
    /// Wraps a value from WeChat, the store or a caller.
    package init(_ secret: String) { self.secret = secret }
    /// Never the secret.
    package var description: String { "<redacted>" }
    /// Empty, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// The number of a term of leadership; zero before the first.
package typealias Epoch = UInt64

/// A random number, never zero, that tells one start of a node from the next.
package typealias Incarnation = UInt64
