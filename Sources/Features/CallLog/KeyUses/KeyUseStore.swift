import Basics
import KeeperCore
import Storage

/// Stores when and where each key was last used, indexed by key digest.
struct KeyUseStore {
    private struct StoredUses {
        let digest: [UInt8]
        let text: String
        let uses: [ClientKeyUse]
    }

    private static let maxMergeAttempts = 10

    let store: any TrafficStore
    let keyring: Keyring

    /// Returns the usage records for each key.
    ///
    /// Keys that have never been used are omitted.
    func read(_ digests: [[UInt8]]) async throws(StoreError) -> [[UInt8]: [ClientKeyUse]] {
        var found: [[UInt8]: [ClientKeyUse]] = [:]
        // Read the secondary secret's records first, because `reencrypt` may be moving them.
        for secret in keyring.perSecret.reversed() {
            for record in try await KeyUseStore(store: store, keyring: secret).records(of: digests) {
                found[record.digest] = ClientKeyUse.latest(of: found[record.digest, default: []] + record.uses)
            }
        }
        return found
    }

    /// Moves the keys' records from their ids under the secondary secret to those under the primary.
    func reencrypt(_ digests: [[UInt8]]) async throws(StoreError) {
        guard let secondary = keyring.secondary else { return }
        let old = KeyUseStore(store: store, keyring: secondary)
        for record in try await old.records(of: digests) {
            var updates = [record.digest: record.uses]
            for _ in 1...Self.maxMergeAttempts where !updates.isEmpty {
                try await merge(&updates)
            }
            guard updates.isEmpty else { throw .timedOut }
            _ = try await store.replace([RecordSwap(id: old.id(of: record.digest), old: record.text, new: "")])
        }
    }

    /// Merges usage records into the store and removes them from `updates`.
    ///
    /// If another node updated a key concurrently, its records stay in `updates` for the next attempt.
    func merge(_ updates: inout [[UInt8]: [ClientKeyUse]]) async throws(StoreError) {
        for digests in Array(updates.keys).chunks {
            let ids = digests.map(id)
            let oldTexts = try await store.keyUses(of: ids)
            let replacements = digests.indices.map { index in
                let digest = digests[index]
                let merged = ClientKeyUse.latest(
                    of: updates[digest, default: []] + decrypt(oldTexts[index], of: digest)
                )
                let text = keyring.encryptTable(merged.map(\.fields), context: context(of: digest))
                return RecordSwap(id: ids[index], old: oldTexts[index], new: text)
            }
            let rejectedIDs = try await store.replace(replacements)
            for (digest, id) in zip(digests, ids) where !rejectedIDs.contains(id) {
                updates[digest] = nil
            }
        }
    }

    /// Reads the records that are stored under the primary secret's ids.
    private func records(of digests: [[UInt8]]) async throws(StoreError) -> [StoredUses] {
        var records: [StoredUses] = []
        for chunk in digests.chunks {
            let texts = try await store.keyUses(of: chunk.map(id))
            records += zip(chunk, texts).map { StoredUses(digest: $0, text: $1, uses: decrypt($1, of: $0)) }
        }
        return records.filter { !$0.uses.isEmpty }
    }

    private func id(of digest: [UInt8]) -> String { keyring.id(of: ["seen", digest.hex]) }

    private func context(of digest: [UInt8]) -> String { "seen \(digest.hex)" }

    private func decrypt(_ text: String, of digest: [UInt8]) -> [ClientKeyUse] {
        keyring.decryptTable(text, context: context(of: digest)).compactMap(ClientKeyUse.init(fields:))
    }
}
