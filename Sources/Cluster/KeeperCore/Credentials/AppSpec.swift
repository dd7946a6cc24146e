package import Basics

/// The settings of an app that concern its token and tickets.
package struct AppSpec: Equatable, Sendable {
    package var id: AppID
    package var secret: Secret
    /// The endpoint that its token comes from, which is never `ticket`.
    package var tokenType: TokenType
    /// The tickets to manage in addition to the token, without duplicates.
    package var tickets: [TicketType]
    /// What selects the account besides the appid, or nil if nothing does.
    ///
    /// It may contain the secret.
    private var accountIdentity: Token?

    package init(
        id: AppID,
        secret: Secret,
        tokenType: TokenType,
        tickets: [TicketType] = [],
        accountIdentity: String? = nil
    ) {
        self.id = id
        self.secret = secret
        self.tokenType = tokenType
        self.tickets = tickets
        self.accountIdentity = accountIdentity.map { Token($0) }
    }

    /// A fingerprint of the account that the app refers to, or nil if the appid alone identifies it.
    ///
    /// The same id can refer to different accounts before and after a reload.
    package func account(fingerprint: (Token) -> Fingerprint) -> Fingerprint? {
        accountIdentity.map(fingerprint)
    }

    /// Its token, then its tickets.
    func credentials(fingerprint: (Token) -> Fingerprint) -> [CredentialSpec] {
        let account = account(fingerprint: fingerprint)
        let tokenSpec = CredentialSpec(id: CredentialID(id), tokenType: tokenType, account: account)
        let ticketSpecs = tickets.map { ticket in
            CredentialSpec(id: CredentialID(id, ticket: ticket), tokenType: .ticket(ticket), account: account)
        }
        return [tokenSpec] + ticketSpecs
    }
}
