internal import Crypto
internal import Foundation
internal import JSONReading
public import KeeperCore

/// The keys for fingerprints and for messages between nodes; prints as `<redacted>`.
///
/// Each purpose has its own key (HKDF-SHA256 over the secret and the cluster's name), so nothing made for one purpose
/// is valid for another, or in another cluster.
public struct ClusterSecret: Sendable, CustomStringConvertible, CustomReflectable {
    private let fingerprints: SymmetricKey
    private let messages: SymmetricKey

    /// What a sealed message is; it opens as nothing else.
    enum Purpose {
        case request
        case reply(to: UUID)

        fileprivate var label: [UInt8] {
            switch self {
            case .request: Array("request".utf8)
            case .reply(let nonce): Array("reply \(nonce.uuidString)".utf8)
            }
        }
    }

    /// Derives the keys.
    /// - Parameters:
    ///   - secret: `cluster.secret`, at least 128 bits that nobody can guess.
    ///   - cluster: `cluster.name`.
    public init(_ secret: [UInt8], cluster: String) {
        let secret = SymmetricKey(data: secret)
        func key(_ purpose: String) -> SymmetricKey {
            HKDF<SHA256>.deriveKey(
                inputKeyMaterial: secret, salt: Array(cluster.utf8), info: Array("wxkeeper 1 \(purpose)".utf8),
                outputByteCount: 32)
        }
        // Nodes of different versions must agree on these words.
        fingerprints = key("fingerprint")
        messages = key("message")
    }

    /// What may be shown of `token`: the first 16 hexadecimal digits of a keyed hash.
    public func fingerprint(of token: Token) -> Fingerprint {
        let code = HMAC<SHA256>.authenticationCode(for: Array(token.secret.utf8), using: fingerprints)
        return Fingerprint(code.prefix(8).hexadecimal)
    }

    /// Encrypts and signs a message with AES-GCM.
    func seal(_ message: some Encodable, as purpose: Purpose) throws -> [UInt8] {
        let box = try AES.GCM.seal(JSONEncoder().encode(message), using: messages, authenticating: purpose.label)
        return [UInt8](box.nonce) + [UInt8](box.ciphertext) + [UInt8](box.tag)
    }

    /// Nil unless a node of this cluster sealed these bytes for this purpose.
    func open<Message: Decodable>(_ sealed: [UInt8], as purpose: Purpose) -> Message? {
        try? JSONReader.read(
            Message.self,
            from: AES.GCM.open(AES.GCM.SealedBox(combined: sealed), using: messages, authenticating: purpose.label))
    }

    /// Never the secret itself.
    public var description: String { "<redacted>" }
    /// Empty, so that `dump` shows nothing either.
    public var customMirror: Mirror { Mirror(self, children: []) }
}
