/// Identifies one credential: an app's token or one of its tickets.
package struct CredentialKey: Hashable, Sendable {
    /// The credential's name.
    package var id: AppID
    /// Where it comes from.
    package var line: CredentialLine
    /// The app whose token fetches the ticket; nil for a token.
    package var owner: AppID?
    /// A fingerprint of the app's own server and, for WeCom, its corpid and secret; nil if the appid says it all.
    var account: Fingerprint?

    /// Describes a token.
    package init(id: AppID, line: CredentialLine) { (self.id, self.line) = (id, line) }

    /// Describes a ticket.
    package init(ticket type: TicketType, of owner: AppID) {
        (id, line, self.owner) = (owner.ticket(type), .ticket(type), owner)
    }
}

/// The WeChat endpoint that a credential comes from.
package enum CredentialLine: Hashable, Codable, Sendable {
    /// `GET /cgi-bin/token`: every call issues a new token and retires the previous one five minutes later.
    case classic
    /// `POST /cgi-bin/stable_token`: returns the same token until five minutes before it expires.
    case stable
    /// WeCom's `GET /cgi-bin/gettoken`: usually returns the same token until it expires.
    case wecom
    /// Returns the same ticket until WeChat replaces it, and claims 7200 s every time.
    case ticket(TicketType)

    /// Whether the credential is a ticket.
    package var isTicket: Bool { if case .ticket = self { true } else { false } }

    /// `classic`, `stable`, `wecom` or `ticket`.
    package var name: String {
        switch self {
        case .classic: "classic"
        case .stable: "stable"
        case .wecom: "wecom"
        case .ticket: "ticket"
        }
    }
}

/// The kinds of ticket, under WeChat's names.
package enum TicketType: String, Codable, Sendable, CaseIterable {
    case jsapi
    case card = "wx_card"
    case agent = "agent_config"
}

/// A token or ticket with its lifetime.
///
/// The store seals this value as a whole. There and between nodes, its times are on the store's clock.
package struct Credential: Hashable, Codable, Sendable {
    /// The store's time in milliseconds before the call, and always higher than the previous version.
    ///
    /// A provisional credential has none, which is written as zero.
    package var version: UInt64
    /// The term in which it was fetched.
    package var epoch: Epoch
    /// The token or ticket.
    package var token: Token
    /// What may be shown of it.
    package var fingerprint: Fingerprint
    /// The tokens before it, newest first; a report of one of them is answered from memory.
    package var earlier: [Fingerprint]
    /// WeChat's `expires_in`.
    package var life: Duration
    /// The moment before the call.
    package var fetchedAt: Instant
    /// The end of its life, counted from before the call so that it is never overestimated.
    package var expiresAt: Instant
    /// Where it came from.
    package var line: CredentialLine
    /// See `CredentialKey.account`.
    var account: Fingerprint?
    /// Why it was fetched.
    package var cause: Cause

    /// Whether it was fetched without the store; see `Duty`.
    package var isProvisional: Bool { version == 0 }

    /// Whether this credential still matches the configuration.
    func comes(from key: CredentialKey) -> Bool { line == key.line && account == key.account }

    /// The same credential on a clock that is `offset` ahead.
    func shifted(by offset: Duration) -> Credential {
        var copy = self
        (copy.fetchedAt, copy.expiresAt) = (fetchedAt + offset, expiresAt + offset)
        return copy
    }

    /// The credential on the local clock, given that the store's clock read `time` shortly after `sentAt`.
    func received(storeTime time: Instant, sentAt: Instant) -> Credential {
        // A store clock that was set back must not add to the token's life.
        shifted(by: sentAt - max(time, fetchedAt))
    }
}

/// Why the leader asks WeChat for a credential.
package enum Cause: String, Codable, Sendable, CaseIterable {
    /// There is none, or it has expired.
    case missing
    /// It is time to renew it.
    case due
    /// A call whose outcome is unknown may have replaced it.
    case doubt
    /// It ended early, although no node of this cluster replaced it.
    case dead
    /// It is dead, or a caller says so and WeChat refuses to check, but nothing points to another program.
    case reported
    /// An operator asked.
    case ordered
    /// The routine check of a stable token, which also shows whether another program sent `force_refresh`.
    case watch
    /// After an outage of the store, only WeChat can say which of the nodes' credentials is the newest.
    case reconcile
}

/// A request to WeChat for a credential.
package enum CallKind: Hashable, Sendable {
    case classic, stable, wecom
    /// `stable_token` with `force_refresh`; only on an operator's order.
    case stableForced
    /// A ticket, fetched with its app's token.
    case ticket(TicketType, of: AppID, with: Token)

    /// Whether the call retires the current token, so that two such calls must never overlap.
    package var rotates: Bool {
        switch self {
        case .classic, .stableForced: true
        case .stable, .wecom, .ticket: false
        }
    }
}

/// What came of a request for a credential.
package enum CallOutcome: Hashable, Sendable {
    /// WeChat returned this token and its `expires_in`.
    case issued(token: Token, life: Duration)
    /// WeChat answered with an errcode; nothing was rotated.
    case refused(Refusal)
    /// The request never left; nothing was rotated.
    case notSent(FetchFailure)
    /// The request may have been carried out; `isLate` if it may even have left after its deadline.
    case unknown(FetchFailure, isLate: Bool = false)

    var contact: Contact {
        switch self {
        case .issued: .met
        case .refused(let refusal): refusal.failure.contact
        case .notSent(let failure), .unknown(let failure, _): failure.contact
        }
    }
}

/// What came of asking WeChat, with a harmless call, whether a token still works.
package enum ProbeOutcome: Hashable, Sendable {
    case alive
    /// 40001, 40014 or 42001.
    case dead(errcode: Int)
    /// WeChat refused the question itself, for example because its quota is used up.
    case refused(Refusal)
    /// WeChat could not be asked.
    case inconclusive(FetchFailure)

    var contact: Contact { if case .inconclusive(let failure) = self { failure.contact } else { .met } }
}

/// An errcode from WeChat and what it means for the next attempt.
package struct Refusal: Hashable, Sendable {
    /// When to try again; `ErrorTable` maps each errcode to one of these.
    package enum Reaction: Hashable, Sendable {
        case backOff, nextMinute
        /// Somebody has to act, and may do so at any time.
        case slowly
        case pause(for: Duration)
        /// The configuration is wrong.
        case stop
    }

    /// WeChat's code and its meaning.
    package var failure: FetchFailure
    /// When to try again.
    package var reaction: Reaction

    /// Describes a refusal.
    package init(failure: FetchFailure, reaction: Reaction) { (self.failure, self.reaction) = (failure, reaction) }
}
