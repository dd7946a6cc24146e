package import Basics
package import KeeperCore

/// An Official Account, a Mini Program or a WeCom application, as the configuration describes it.
package struct App: Equatable, Sendable {
    /// The words of `kind`; official accounts and mini programs get their tokens in the same way.
    package enum Kind: String, Sendable, CaseIterable {
        case officialAccount = "official-account"
        case miniProgram = "mini-program"
        case wecom
    }

    /// The appid; for WeCom, any name that the operator chose.
    package var id: AppID
    /// What people call it; the appid if it has no other name.
    package var name: String
    /// Only for people to see; `tokenType` decides what is done.
    package var kind: Kind
    package var secret: Secret
    /// The endpoint that its token comes from; never `ticket`.
    package var tokenType: TokenType
    /// The `corpid` of a WeCom application; nil for all others.
    package var corporation: String?
    /// The app's own server, such as a private WeCom, without a trailing slash; nil for that of the `wechat` section.
    package var baseURL: String?
    /// The tickets to keep beside the token, each once.
    package var tickets: [TicketType]
    /// The Redis keys where other programs read the token.
    package var mirrors: [MirrorKey] = []
    /// The hosts whose pages `/jssdk/config` signs; empty for any.
    package var jsDomains: [String] = []
    /// Whether the drop-in paths accept the AppSecret as well as client keys.
    package var takesSecretAsKey = false
    /// Nil if WeChat's callbacks for this app do not come to us.
    package var callback: CallbackSettings?

    package init(
        id: AppID,
        name: String? = nil,
        secret: Secret,
        tokenType: TokenType = .stable,
        corporation: String? = nil,
        tickets: [TicketType] = []
    ) {
        self.id = id
        self.name = name ?? id.rawValue
        kind = tokenType == .wecom ? .wecom : .officialAccount
        self.secret = secret
        self.tokenType = tokenType
        self.corporation = corporation
        self.tickets = tickets
    }

    /// `name (appid)`, or the appid alone.
    package var label: String { name == id.rawValue ? name : "\(name) (\(id))" }

    /// What the core needs to know of it.
    package var spec: AppSpec {
        AppSpec(id: id, secret: secret, tokenType: tokenType, tickets: tickets, accountIdentity: accountIdentity)
    }

    /// What selects the account besides the appid; nil if nothing does.
    ///
    /// A WeCom application has no id of its own: its corporation and its secret tell it from the others.
    private var accountIdentity: String? {
        guard tokenType == .wecom else { return baseURL }
        return [baseURL, corporation, secret.reveal()].compactMap(\.self).joined(separator: " ")
    }
}
