import Basics
import Storage
import Synchronization

/// Remembers the last value that was decrypted from each place in Redis.
///
/// Ticks keep rereading records and heartbeats that have not changed, and decoding them is most of a tick's cost.
final class DecryptionCache<Place: Hashable & Sendable, Value: Decodable & Sendable>: Sendable {
    private struct Entry {
        let context: String
        /// Of the ciphertext, which is much longer.
        let digest: [UInt8]
        let value: Value
    }

    private let keyring: Keyring
    private let entries = Mutex<[Place: Entry]>([:])

    init(keyring: Keyring) {
        self.keyring = keyring
    }

    /// Returns what `Keyring.decryptJSON` would.
    func decrypt(_ encrypted: String, context: String, from place: Place) -> Value? {
        let digest = Crypto.sha256(encrypted.utf8)
        if let entry = entries.withLock({ $0[place] }), entry.digest == digest, entry.context == context {
            return entry.value
        }

        let value: Value? = keyring.decryptJSON(encrypted, context: context)
        entries.withLock { $0[place] = value.map { Entry(context: context, digest: digest, value: $0) } }
        return value
    }
}
