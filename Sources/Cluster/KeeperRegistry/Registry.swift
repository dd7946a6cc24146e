import Basics
package import KeeperConfiguration
package import KeeperCore

/// The apps and clients that were added at run time and the keys that were ended, on top of one node's file.
///
/// It is a map in which the later version of each entry wins, and from which nothing is ever deleted. So nodes that
/// have seen the same entries agree, in whatever order and however often they saw them, and an old entry that
/// somebody puts back changes nothing.
package struct Registry: Sendable {
    /// Where an app or a client is defined, and so where it is changed.
    package enum Source: String, Codable, Sendable {
        case file
        case api
    }

    /// The apps and clients of the node's configuration.
    package internal(set) var file: Directory
    private(set) var entries: [RegistryEntry.Name: RegistryEntry] = [:]

    package init(file: Configuration) {
        self.file = Directory(file)
    }

    /// Takes an entry unless a later one is known, and returns whether it did.
    @discardableResult
    mutating func merge(_ entry: RegistryEntry) -> Bool {
        if let known = entries[entry.header.name], !entry.supersedes(known) { return false }
        entries[entry.header.name] = entry
        return true
    }

    /// Whether the registry has this entry, or a later one of the same name.
    package func includes(_ header: RegistryEntry.Header) -> Bool {
        guard let known = entries[header.name] else { return false }
        return known.header.version >= header.version
    }

    /// Nil if there is no such app or client.
    package func source(of item: Inventory.Item) -> Source? {
        if file.contains(item) { return .file }
        return entry(defining: item) == nil ? nil : .api
    }

    /// The version and the author of an app or a client; nil unless its source is the API.
    package func header(of item: Inventory.Item) -> RegistryEntry.Header? {
        file.contains(item) ? nil : entry(defining: item)?.header
    }

    /// Nil if the item was never added, or has been removed.
    func entry(defining item: Inventory.Item) -> RegistryEntry? {
        guard let entry = entries[.item(item)], !entry.isRemoval else { return nil }
        return entry
    }

    // MARK: The directory

    /// All that the node serves; where the file and an entry have the same name or mirror, the file counts.
    package func makeDirectory() -> Directory {
        var configuration = file.configuration
        let fileMirrors = configuration.mirrorNames
        for entry in entries.values {
            switch entry.content {
            case .app(var app) where !file.contains(.app(app.id)):
                app.mirrors.removeAll { fileMirrors.contains($0.name) }
                configuration.apps.append(app)
            case .client(let client) where !file.contains(.client(client.id)):
                configuration.clients.append(client)
            default:
                break
            }
        }
        configuration.clients = configuration.clients.map(endingKeys)
        return Directory(configuration)
    }

    /// A key that has ended stays with its client, so that the gateway still recognizes it in a query.
    private func endingKeys(of client: Client) -> Client {
        var client = client
        for (index, key) in client.keys.enumerated() {
            if let end = end(ofKey: key.digest.hex) {
                client.keys[index].expiry = min(end, key.expiry ?? .max)
            }
        }
        return client
    }

    /// Whether neither a rotation nor a revocation has ended the key by this Unix second.
    func works(key digest: String, at time: Int) -> Bool {
        guard let end = end(ofKey: digest) else { return true }
        return time < end
    }

    /// The Unix second at which a rotation or a revocation ends the key; nil if there has been neither.
    func end(ofKey digest: String) -> Int? {
        guard case .keyEnd(let end) = entries[.key(digest: digest)]?.content else { return nil }
        return end
    }

    // MARK: What an operator must know

    /// The entries whose name is in a configuration too, or whose mirror would overwrite one of its mirrors; sorted.
    package func conflicts(with configuration: Configuration) -> [Inventory.Item] {
        let fileItems =
            configuration.apps.map { Inventory.Item.app($0.id) } + configuration.clients.map { .client($0.id) }
        var conflicts = Set(fileItems.filter { entry(defining: $0) != nil })

        let fileMirrors = configuration.mirrorNames
        for entry in entries.values {
            if case .app(let app) = entry.content, app.mirrors.contains(where: { fileMirrors.contains($0.name) }) {
                conflicts.insert(.app(app.id))
            }
        }
        return conflicts.sorted()
    }

    /// The conflicts that a reload of this configuration would add to those that there are.
    package func newConflicts(with configuration: Configuration) -> [Inventory.Item] {
        let known = Set(conflicts(with: file.configuration))
        return conflicts(with: configuration).filter { !known.contains($0) }
    }

    /// The first conflict with the file, and the first entry that cannot be used.
    var failures: [RegistryFailure] {
        var unusable: [Inventory.Item] = []
        for (name, entry) in entries {
            if case .item(let item) = name, case .unusable = entry.content {
                unusable.append(item)
            }
        }

        let conflict = conflicts(with: file.configuration).first
        return [conflict.map(RegistryFailure.conflict), unusable.min().map(RegistryFailure.unusable)].compactMap(\.self)
    }
}

extension Configuration {
    fileprivate var mirrorNames: Set<String> { Set(apps.flatMap(\.mirrors).map(\.name)) }
}

extension Directory {
    func contains(_ item: Inventory.Item) -> Bool {
        switch item {
        case .app(let id): app(id: id.rawValue) != nil
        case .client(let id): client(id: id) != nil
        }
    }
}
