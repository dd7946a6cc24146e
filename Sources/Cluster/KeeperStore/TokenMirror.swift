package import KeeperCore

/// An unencrypted copy of a token, for programs that read it directly from Redis.
package struct TokenMirror: Hashable, Sendable {
    package var app: AppID
    /// The token, or nil to delete the keys.
    package var token: Token?
    /// The token's remaining lifetime, which becomes the TTL of each key.
    ///
    /// An expired token is not written.
    package var timeLeft: Duration
    /// How long programs may cache the token, which sets the value of the expiry keys.
    package var expiresIn: Duration
    package var keys: [MirrorKey]

    package init(of app: AppID, token: Token?, timeLeft: Duration, expiresIn: Duration, keys: [MirrorKey]) {
        self.app = app
        self.token = token
        self.timeLeft = timeLeft
        self.expiresIn = expiresIn
        self.keys = keys
    }
}
