package import Basics
import FoundationEssentials

/// Encrypts and signs with keys that are derived from `cluster.secret`, or from a single node's own secret.
///
/// Each use derives its own keyring with `derived(for:)`, so no two uses share a key. Encryption is AES-256-GCM, and
/// binds a value to a *context*, such as its app and version, so that it cannot be reused in a different context.
///
/// Purposes and contexts are part of the storage format, and must stay compatible across wxkeeper versions.
package struct Keyring: Sendable, CustomReflectable {
    /// The keys that come from one secret.
    private struct Keys {
        let root: [UInt8]
        let encryption: [UInt8]
        let signing: [UInt8]

        init(root: [UInt8]) {
            self.root = root
            encryption = Crypto.deriveKey(from: root, purpose: "wxkeeper encryption")
            signing = Crypto.deriveKey(from: root, purpose: "wxkeeper signing")
        }
    }

    /// The primary secret's keys, followed by any secondary keys.
    private let keys: [Keys]

    /// Creates a keyring.
    ///
    /// - Parameters:
    ///   - secret: The primary secret, which encrypts, decrypts and signs.
    ///   - secondary: Secrets that only decrypt and verify.
    package init(_ secret: Secret, secondary: [Secret] = []) {
        keys = ([secret] + secondary).map { Keys(root: Array($0.reveal().utf8)) }
    }

    private init(keys: [Keys]) {
        self.keys = keys
    }

    /// Derives the keyring for one use.
    ///
    /// Include the cluster name in `purpose` if the keys must not work in another cluster.
    package func derived(for purpose: String) -> Keyring {
        Keyring(keys: keys.map { Keys(root: Crypto.deriveKey(from: $0.root, purpose: "wxkeeper purpose \(purpose)")) })
    }

    /// This keyring without its secondary secrets.
    package var primary: Keyring { Keyring(keys: [keys[0]]) }

    /// This keyring without its primary secret, or nil if it has no other secrets.
    ///
    /// Use it to find values that need re-encrypting.
    package var secondary: Keyring? { keys.count > 1 ? Keyring(keys: Array(keys.dropFirst())) : nil }

    /// One keyring for each secret, starting with the primary.
    package var perSecret: [Keyring] { keys.map { Keyring(keys: [$0]) } }

    /// Keeps the keys out of `print` and `dump`.
    package var customMirror: Mirror { Mirror(self, children: []) }

    /// Returns the 32-byte HMAC-SHA256 under the primary secret.
    ///
    /// Always compare the result using `Crypto.isEqual`. It changes when the secret is rotated, so verify a signature
    /// with each of `perSecret`, and do not use it as an id that nodes must agree on.
    package func hmac(_ message: some Sequence<UInt8>) -> [UInt8] {
        Crypto.hmac(message, key: keys[0].signing)
    }

    // MARK: Bytes

    /// Encrypts with a random nonce, so the result differs every time.
    package func encrypt(_ plaintext: some Sequence<UInt8>, context: String) -> [UInt8] {
        Crypto.encrypt(plaintext, key: keys[0].encryption, context: context)
    }

    /// Decrypts the bytes.
    ///
    /// Returns nil if they were encrypted with an unknown secret, or for a different purpose or context.
    package func decrypt(_ ciphertext: some Collection<UInt8>, context: String) -> [UInt8]? {
        for candidate in keys {
            if let plaintext = Crypto.decrypt(ciphertext, key: candidate.encryption, context: context) {
                return plaintext
            }
        }
        return nil
    }

    // MARK: Base64

    /// Like `encrypt`, but returns Base64 text.
    package func encryptToBase64(_ plaintext: some Sequence<UInt8>, context: String) -> String {
        Data(encrypt(plaintext, context: context)).base64EncodedString()
    }

    /// Decrypts the output of `encryptToBase64`.
    package func decrypt(base64 text: String, context: String) -> [UInt8]? {
        guard let ciphertext = Data(base64Encoded: text) else { return nil }
        return decrypt([UInt8](ciphertext), context: context)
    }

    /// Re-encrypts the output of `encryptToBase64` with the primary secret.
    ///
    /// Returns text of the same length, or nil unless decrypting it takes a secondary secret.
    package func reencrypted(base64 text: String, context: String) -> String? {
        guard let plaintext = secondary?.decrypt(base64: text, context: context) else { return nil }
        let isCurrent = primary.decrypt(base64: text, context: context) != nil
        return isCurrent ? nil : encryptToBase64(plaintext, context: context)
    }

    /// Encodes a value as JSON and encrypts it to Base64, or returns an empty string for nil.
    package func encryptJSON(_ value: (some Encodable)?, context: String) -> String {
        guard let value, let json = try? JSONEncoder().encode(value) else { return "" }
        return encryptToBase64(json, context: context)
    }

    /// Decrypts and decodes the output of `encryptJSON`, or returns nil if either step fails.
    package func decryptJSON<Value: Decodable>(_ text: String, context: String) -> Value? {
        guard let json = decrypt(base64: text, context: context) else { return nil }
        return try? JSON.decode(Value.self, from: json)
    }
}
