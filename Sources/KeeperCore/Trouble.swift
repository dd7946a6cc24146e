/// Something to tell a person, as data: a code and its arguments, never a secret.
///
/// The words for each code are in `KeeperSupport/Messages.swift`. Events in the log and the history use the same type.
package struct Trouble: Error, Hashable, Codable, Sendable {
    /// What fills a `{placeholder}`; write text as a string literal.
    package enum Argument: Hashable, Codable, Sendable, ExpressibleByStringInterpolation {
        case text(String)
        case duration(Duration)
        indirect case trouble(Trouble)

        /// Wraps text.
        package init(stringLiteral text: String) { self = .text(text) }
    }

    /// Text arguments are cut after this many bytes.
    package static let longestArgument = 300

    /// Names a row of the message table.
    package let code: String
    /// The values of the row's placeholders.
    package private(set) var arguments: [String: Argument] = [:]
    /// WeChat's `errcode`, if it gave one.
    package let errcode: Int?
    /// Whether another node might do better.
    package var contact: Contact

    /// Describes a trouble; nil arguments are left out.
    package init(
        _ code: String,
        _ arguments: [String: Argument?] = [:],
        errcode: Int? = nil,
        contact: Contact = .untried
    ) {
        (self.code, self.errcode, self.contact) = (code, errcode, contact)
        for (name, argument) in arguments { self[name] = argument }
    }

    /// One argument.
    package subscript(name: String) -> Argument? {
        get { arguments[name] }
        set {
            guard case .text(let text) = newValue else { return arguments[name] = newValue }
            arguments[name] = .text(String(decoding: text.utf8.prefix(Self.longestArgument), as: UTF8.self))
        }
    }

    /// The trouble in the argument `cause`.
    package var cause: Trouble? { if case .trouble(let cause) = self["cause"] { cause } else { nil } }

    /// A token ended although we did not replace it.
    package static func earlyDeath(isSingleNode: Bool) -> Trouble {
        isSingleNode ? Trouble("external-rotation.single") : Trouble("external-rotation")
    }
}

/// What a failed call says about this node's route to WeChat.
package enum Contact: String, Codable, Sendable {
    case untried
    /// WeChat answered.
    case met
    /// No name, no connection, no TLS or no answer in time.
    case failed
    /// WeChat refuses this node's address (40164).
    case shutOut
}
