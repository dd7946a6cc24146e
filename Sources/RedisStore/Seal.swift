internal import Crypto
internal import Foundation

/// AES-256-GCM under a key derived from the cluster's secret and name.
///
/// A value opens only for the purpose that it was sealed for, so it cannot be moved to another app, version or key.
struct Seal: Sendable {
    private let key: SymmetricKey

    init(secret: String, cluster: String) {
        key = HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: Data(secret.utf8)), info: Data("wxkeeper store \(cluster)".utf8),
            outputByteCount: 32)
    }

    /// A random nonce, the ciphertext and the tag.
    func seal(bytes: Data, for purpose: String) -> Data {
        guard let sealed = try? AES.GCM.seal(bytes, using: key, authenticating: Data(purpose.utf8)).combined else {
            preconditionFailure("AES-GCM refused a 256-bit key")
        }
        return sealed
    }

    func open(bytes: Data, for purpose: String) -> Data? {
        try? AES.GCM.open(AES.GCM.SealedBox(combined: bytes), using: key, authenticating: Data(purpose.utf8))
    }

    /// The value as sealed JSON in base64; empty for nil.
    func seal(_ value: (some Encodable)?, for purpose: String) -> String {
        guard let value, let json = try? JSONEncoder().encode(value) else { return "" }
        return seal(bytes: json, for: purpose).base64EncodedString()
    }

    func open<Value: Decodable>(_ text: String, for purpose: String) -> Value? {
        guard let sealed = Data(base64Encoded: text), let json = open(bytes: sealed, for: purpose) else { return nil }
        return try? JSONDecoder().decode(Value.self, from: json)
    }
}

/// The digest by which Redis knows a script, in hexadecimal.
func sha1(_ text: String) -> String {
    Insecure.SHA1.hash(data: Data(text.utf8)).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
}
