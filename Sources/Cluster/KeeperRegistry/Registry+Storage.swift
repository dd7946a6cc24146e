package import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import KeeperStore

/// Access to the stored entries without a running `Registrar`.
extension Registry {
    /// Creates the registry that a node starts with, before it contacts the store.
    package init(file: Configuration, copy: RegistryFile.Contents) {
        self.init(file: file)
        hasSynchronized = file.cluster == nil || !copy.isMissing
        for entry in copy.records.compactMap(RegistryEntry.init(json:)) {
            merge(entry)
        }
    }

    /// Merges the cluster's entries, without writing anything back.
    package mutating func merge(_ log: RegistryLog) async throws(StoreError) {
        var follower = LogFollower(log)
        var added: [RegistryEntry] = []
        try await follower.pull(into: &self, added: &added)
        hasSynchronized = true
    }
}

extension RegistryFile {
    /// Writes the copy of a new installation, in which one client has `key`.
    ///
    /// The caller must have validated the settings.
    package func create(_ items: [DirectoryItem: JSONValue], key: Secret, by author: String) async throws(StoreError) {
        let now = Date.now
        let version = RegistryEntry.Version(counter: now.unixMilliseconds, id: .random(in: 0 ... .max))
        let issued = RegistryEntry.IssuedKey(key, at: now.unixSeconds, by: author)

        let records = items.map { item, settings in
            let header = RegistryEntry.Header(
                name: .item(item),
                version: version,
                author: author,
                changedAt: now.unixSeconds
            )
            var stored = RegistryEntry.Stored(header: header, settings: settings)
            if case .client = item {
                stored.keys = [issued]
            }
            return RegistryEntry(stored).json
        }
        try await write(records)
    }
}

extension StoredApps {
    /// The part of `RegistryEntry.Stored` that is cheap to decode.
    private struct Outline: Decodable {
        let header: RegistryEntry.Header
    }

    /// Lists the apps in a node's local copy.
    package init(in copy: RegistryFile.Contents) {
        self.init()
        for record in copy.records {
            guard let entry = try? JSON.decode(Outline.self, from: record) else { continue }
            guard case .item(.app(let id)) = entry.header.name else { continue }
            known.insert(id)
        }
    }
}
