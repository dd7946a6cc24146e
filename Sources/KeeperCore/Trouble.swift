/// Something to tell a person, as data: a code and its arguments, never a secret.
///
/// The words for each code are in `KeeperSupport/Messages.swift`. Events in the log and the history use the same type.
public struct Trouble: Error, Hashable, Codable, Sendable {
    /// What fills a `{placeholder}`; write text as a string literal.
    public enum Argument: Hashable, Codable, Sendable, ExpressibleByStringInterpolation {
        case text(String)
        case duration(Duration)
        indirect case trouble(Trouble)

        /// Wraps text.
        public init(stringLiteral text: String) { self = .text(text) }
    }

    /// Text arguments are cut after this many bytes.
    public static let longestArgument = 300

    /// Names a row of the message table.
    public let code: String
    /// The values of the row's placeholders.
    public private(set) var arguments: [String: Argument] = [:]
    /// WeChat's `errcode`, if it gave one.
    public let errcode: Int?
    /// Whether another node might do better.
    public var contact: Contact

    /// Describes a trouble; nil arguments are left out.
    public init(
        _ code: String, _ arguments: [String: Argument?] = [:], errcode: Int? = nil, contact: Contact = .untried
    ) {
        (self.code, self.errcode, self.contact) = (code, errcode, contact)
        for (name, argument) in arguments { self[name] = argument }
    }

    /// One argument.
    public subscript(name: String) -> Argument? {
        get { arguments[name] }
        set {
            guard case .text(let text) = newValue else { return arguments[name] = newValue }
            arguments[name] = .text(String(decoding: text.utf8.prefix(Self.longestArgument), as: UTF8.self))
        }
    }

    /// The trouble in the argument `cause`.
    public var cause: Trouble? { if case .trouble(let cause) = self["cause"] { cause } else { nil } }

    /// A token ended although we did not replace it.
    public static func earlyDeath(isSingleNode: Bool) -> Trouble {
        isSingleNode ? Trouble("external-rotation.single") : Trouble("external-rotation")
    }
}

/// What a failed call says about this node's route to WeChat.
public enum Contact: String, Codable, Sendable {
    case untried
    /// WeChat answered.
    case met
    /// No name, no connection, no TLS or no answer in time.
    case failed
    /// WeChat refuses this node's address (40164).
    case shutOut
}
