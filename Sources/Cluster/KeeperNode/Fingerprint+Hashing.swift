import Basics
package import KeeperCore

extension Fingerprint {
    private static let byteCount = 8

    /// Hashes without a key, so that the result stays the same when `cluster.secret` is rotated.
    ///
    /// The result lets an attacker test guesses about `text`. Unless that is as random as a token, encrypt the
    /// fingerprint before it leaves the node, and display `Keyring.label(forHash:)` in its place.
    init(hashing text: String) {
        self.init(Crypto.sha256("wxkeeper fingerprint \(text)".utf8).prefix(Self.byteCount).hex)
    }
}

extension Token {
    /// An identifier that is safe to display, and is the same on every node.
    package var fingerprint: Fingerprint { Fingerprint(hashing: secret) }
}
