import Basics
import KeeperCore
import KeeperStore

/// The store's sightings, by the digests of their keys.
struct SightingBook {
    let store: any TrafficStore
    let keyring: Keyring

    /// A key that has not been seen has no entry.
    func read(_ digests: [[UInt8]]) async throws(StoreError) -> [[UInt8]: [Sighting]] {
        var found: [[UInt8]: [Sighting]] = [:]
        for chunk in digests.chunks {
            let texts = try await store.sightings(of: chunk.map(id))
            for (digest, text) in zip(chunk, texts) {
                let sightings = open(text, of: digest)
                found[digest] = sightings.isEmpty ? nil : sightings
            }
        }
        return found
    }

    /// Merges sightings into the store's, and removes them from `news`.
    ///
    /// Those of a key that another node has changed at the same moment stay there, for the next try.
    func merge(_ news: inout [[UInt8]: [Sighting]]) async throws(StoreError) {
        for digests in Array(news.keys).chunks {
            let ids = digests.map(id)
            let oldTexts = try await store.sightings(of: ids)
            let replacements = digests.indices.map { index in
                let digest = digests[index]
                let merged = Sighting.latest(of: news[digest, default: []] + open(oldTexts[index], of: digest))
                let text = keyring.encryptTable(merged.map(\.fields), context: context(of: digest))
                return SightingsReplacement(id: ids[index], old: oldTexts[index], new: text)
            }
            let refusedIDs = try await store.replace(replacements)
            for (digest, id) in zip(digests, ids) where !refusedIDs.contains(id) {
                news[digest] = nil
            }
        }
    }

    private func id(of digest: [UInt8]) -> String { keyring.id(of: ["seen", digest.hex]) }

    private func context(of digest: [UInt8]) -> String { "seen \(digest.hex)" }

    private func open(_ text: String, of digest: [UInt8]) -> [Sighting] {
        keyring.decryptTable(text, context: context(of: digest)).compactMap(Sighting.init(fields:))
    }
}
