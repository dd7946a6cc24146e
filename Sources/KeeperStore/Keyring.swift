package import Basics
import FoundationEssentials

/// Encrypts and authenticates values with AES-256-GCM, under a key derived from the cluster's secret and name.
///
/// A value opens only for the purpose that it was sealed for, so it cannot be moved to another app, version or key.
package struct Seal: Sendable {
    private let key: [UInt8]

    package init(secret: Secret, cluster: String) {
        key = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper store \(cluster)")
    }

    /// The value as sealed JSON in base64; empty for nil.
    package func seal(_ value: (some Encodable)?, for purpose: String) -> String {
        guard let value, let json = try? JSONEncoder().encode(value) else { return "" }
        return seal(bytes: json, for: purpose).base64EncodedString()
    }

    /// The value in `text`; nil unless a node of this cluster sealed it for this purpose.
    ///
    /// It is also nil if the JSON does not decode, so a format that we do not know looks like a stranger's.
    package func open<Value: Decodable>(_ text: String, for purpose: String) -> Value? {
        guard let sealed = Data(base64Encoded: text) else { return nil }
        guard let json = open(bytes: sealed, for: purpose) else { return nil }
        return try? JSONDecoder().decode(Value.self, from: json)
    }

    /// The bytes sealed, in base64.
    package func sealAsText(_ bytes: [UInt8], for purpose: String) -> String {
        seal(bytes: bytes, for: purpose).base64EncodedString()
    }

    /// The bytes in `text`; nil unless a node of this cluster sealed them for this purpose.
    package func openBytes(in text: String, for purpose: String) -> [UInt8]? {
        Data(base64Encoded: text).flatMap { Crypto.open($0, key: key, context: purpose) }
    }

    func seal(bytes: some Sequence<UInt8>, for purpose: String) -> Data {
        Data(Crypto.seal(bytes, key: key, context: purpose))
    }

    func open(bytes: Data, for purpose: String) -> Data? {
        Crypto.open(bytes, key: key, context: purpose).map { Data($0) }
    }
}
