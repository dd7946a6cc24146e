/// A token or ticket with its lifetime.
///
/// The store seals this value as a whole. There and between nodes, its times are on the store's clock.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Credential: Hashable, Codable, Sendable {
    /// The store's time in milliseconds before the call, and always higher than the previous version.
    ///
    /// It is nil if the credential was fetched without the store.
    package var version: UInt64?
    /// The term in which it was fetched.
    package var epoch: Epoch
    package var token: Token
    package var fingerprint: Fingerprint
    /// The tokens before it, newest first; a report of one of them is answered from memory.
    package var earlier: [Fingerprint]
    /// WeChat's `expires_in`.
    package var life: Duration
    /// The moment before the call.
    package var fetchedAt: Instant
    /// The end of its life, counted from before the call so that it is never overestimated.
    package var expiresAt: Instant
    package var tokenType: TokenType
    /// See `CredentialSpec.account`.
    package var account: Fingerprint?
    package var cause: FetchCause

    /// Whether it was fetched without the store; see `Duty`.
    package var isProvisional: Bool { version == nil }

    /// Whether it is what the configuration asks for.
    func matches(_ spec: CredentialSpec) -> Bool { tokenType == spec.tokenType && account == spec.account }

    /// Whether it has a version, and `other` has a lower one or none.
    func outranks(_ other: Credential?) -> Bool {
        guard let version else { return false }
        guard let otherVersion = other?.version else { return true }
        return version > otherVersion
    }

    /// The same credential on a clock that is `offset` ahead.
    func shifted(by offset: Duration) -> Credential {
        var copy = self
        copy.fetchedAt = fetchedAt + offset
        copy.expiresAt = expiresAt + offset
        return copy
    }

    /// The same credential on our clock, given that the sender's clock read `senderTime` shortly after our `sentAt`.
    func localized(senderTime: Instant, sentAt: Instant) -> Credential {
        // A clock that was set back must not add to the token's life.
        shifted(by: sentAt - max(senderTime, fetchedAt))
    }

    /// Records in Redis and in state files have these keys.
    private enum CodingKeys: String, CodingKey {
        case version, epoch, token, fingerprint, earlier, life, fetchedAt, expiresAt, account, cause
        case tokenType = "line"
    }
}
