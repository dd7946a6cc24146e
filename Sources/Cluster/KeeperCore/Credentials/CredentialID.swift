/// Identifies an app's access token or one of its tickets.
///
/// Its text form, used in Redis, JSON and metrics, is `APPID` for the token and `APPID#TYPE` for a ticket.
package struct CredentialID: Hashable, Sendable {
    package let app: AppID
    /// The type of ticket, or nil for the access token.
    package let ticket: TicketType?

    package init(_ app: AppID, ticket: TicketType? = nil) {
        self.app = app
        self.ticket = ticket
    }

    package var isTicket: Bool { ticket != nil }

    /// For a ticket, the access token that is needed to fetch it.
    package var parent: CredentialID? { isTicket ? CredentialID(app) : nil }

    /// The noun for messages in both languages: `token`, or the ticket's type followed by `ticket`.
    package var noun: String {
        guard let ticket else { return "token" }
        return "\(ticket.rawValue) ticket"
    }
}

extension CredentialID: Comparable {
    /// Sorts by app, with each token ahead of its tickets.
    package static func < (left: CredentialID, right: CredentialID) -> Bool {
        guard left.app == right.app else { return left.app < right.app }
        guard let rightTicket = right.ticket else { return false }
        guard let leftTicket = left.ticket else { return true }
        return leftTicket.rawValue < rightTicket.rawValue
    }
}

extension CredentialID: CustomStringConvertible, Codable {
    /// Parses the text form.
    ///
    /// Text that does not end in a known ticket type is treated as an appid. Parsing therefore never fails: garbage in
    /// Redis just becomes an id that no node manages.
    package init(parsing text: String) {
        for ticket in TicketType.allCases {
            let suffix = "#\(ticket.rawValue)".utf8
            if text.utf8.suffix(suffix.count).elementsEqual(suffix) {
                let app = String(decoding: text.utf8.dropLast(suffix.count), as: UTF8.self)
                self.init(AppID(app), ticket: ticket)
                return
            }
        }
        self.init(AppID(text))
    }

    /// The text form.
    package var description: String {
        guard let ticket else { return app.rawValue }
        return "\(app.rawValue)#\(ticket.rawValue)"
    }

    package init(from decoder: any Decoder) throws {
        self.init(parsing: try decoder.singleValueContainer().decode(String.self))
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }
}
