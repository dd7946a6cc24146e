package import KeeperCore

/// A plain copy of a token, for programs that read it straight from Redis.
package struct TokenMirror: Hashable, Sendable {
    /// Nil deletes the keys.
    package var token: Token?
    /// What is left of the token's life, which becomes the TTL of each key; an expired token is not written.
    package var timeLeft: Duration
    package var keys: [MirrorKey]

    package init(token: Token?, timeLeft: Duration, keys: [MirrorKey]) {
        self.token = token
        self.timeLeft = timeLeft
        self.keys = keys
    }
}
