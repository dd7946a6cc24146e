import Basics
import KeeperCore
import Storage

/// Stores when and where each key was last used, indexed by key digest.
struct KeyUseStore {
    let store: any TrafficStore
    let keyring: Keyring

    /// Returns the usage records for each key.
    ///
    /// Keys that have never been used are omitted.
    func read(_ digests: [[UInt8]]) async throws(StoreError) -> [[UInt8]: [KeyUse]] {
        var found: [[UInt8]: [KeyUse]] = [:]
        for chunk in digests.chunks {
            let texts = try await store.keyUses(of: chunk.map(id))
            for (digest, text) in zip(chunk, texts) {
                let keyUses = decrypt(text, of: digest)
                found[digest] = keyUses.isEmpty ? nil : keyUses
            }
        }
        return found
    }

    /// Merges usage records into the store and removes them from `updates`.
    ///
    /// If another node updated a key concurrently, its records stay in `updates` for the next attempt.
    func merge(_ updates: inout [[UInt8]: [KeyUse]]) async throws(StoreError) {
        for digests in Array(updates.keys).chunks {
            let ids = digests.map(id)
            let oldTexts = try await store.keyUses(of: ids)
            let replacements = digests.indices.map { index in
                let digest = digests[index]
                let merged = KeyUse.latest(of: updates[digest, default: []] + decrypt(oldTexts[index], of: digest))
                let text = keyring.encryptTable(merged.map(\.fields), context: context(of: digest))
                return KeyUsesReplacement(id: ids[index], old: oldTexts[index], new: text)
            }
            let rejectedIDs = try await store.replace(replacements)
            for (digest, id) in zip(digests, ids) where !rejectedIDs.contains(id) {
                updates[digest] = nil
            }
        }
    }

    private func id(of digest: [UInt8]) -> String { keyring.id(of: ["seen", digest.hex]) }

    private func context(of digest: [UInt8]) -> String { "seen \(digest.hex)" }

    private func decrypt(_ text: String, of digest: [UInt8]) -> [KeyUse] {
        keyring.decryptTable(text, context: context(of: digest)).compactMap(KeyUse.init(fields:))
    }
}
