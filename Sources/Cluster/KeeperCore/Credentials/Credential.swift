/// A token or ticket with its lifetime.
///
/// The store encrypts the whole value. In the store and between nodes, its times are on the store's clock.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Credential: Hashable, Codable, Sendable {
    /// The version used to order credentials, or nil if this one was fetched without the store.
    ///
    /// It is the store's time in milliseconds just before the call, and is always higher than the previous version.
    package var version: UInt64?
    /// The term in which it was fetched.
    package var epoch: Epoch
    package var token: Token
    package var fingerprint: Fingerprint
    /// The previous tokens, newest first.
    ///
    /// If a caller reports one of these, the node responds without calling WeChat.
    package var earlier: [Fingerprint]
    /// WeChat's `expires_in`.
    package var lifetime: Duration
    /// The time just before the call.
    package var fetchedAt: Instant
    /// The expiry time, measured from before the call so that we never overestimate it.
    package var expiresAt: Instant
    package var tokenType: TokenType
    /// See `CredentialSpec.account`.
    package var account: Fingerprint?
    package var cause: FetchCause

    /// Whether the credential was fetched without the store, as described in `Duty`.
    package var isProvisional: Bool { version == nil }

    /// Whether the credential has the configured token type and account.
    func matches(_ spec: CredentialSpec) -> Bool { tokenType == spec.tokenType && account == spec.account }

    /// Whether this credential has a version, and `other` has a lower one or none.
    func outranks(_ other: Credential?) -> Bool {
        guard let version else { return false }
        guard let otherVersion = other?.version else { return true }
        return version > otherVersion
    }

    /// Converts the credential's times to a clock that is `offset` ahead.
    func shifted(by offset: Duration) -> Credential {
        var copy = self
        copy.fetchedAt = fetchedAt + offset
        copy.expiresAt = expiresAt + offset
        return copy
    }

    /// Converts the credential's times to our clock.
    ///
    /// `senderTime` is the time on the sender's clock shortly after ours read `sentAt`.
    func localized(senderTime: Instant, sentAt: Instant) -> Credential {
        // If the sender's clock was set back, that must not extend the token's lifetime.
        shifted(by: sentAt - max(senderTime, fetchedAt))
    }
}
