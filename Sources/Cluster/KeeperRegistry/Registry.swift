import Basics
package import KeeperConfiguration
package import KeeperCore

/// The run-time changes to apps, clients and keys, layered on top of a node's configuration file.
///
/// The registry is a map that keeps the winning entry for each name (see `RegistryEntry.supersedes`), and deletes only
/// expired sessions and callback keys, and the oldest audit records. Nodes that have seen the same entries therefore
/// agree, regardless of order and duplicates, and replaying an old entry changes nothing.
package struct Registry: Sendable {
    /// Where an app or a client is defined, and therefore where it has to be changed.
    package enum Source: String, Codable, Sendable {
        case file
        case api
    }

    /// The apps and clients from the node's configuration file.
    package private(set) var file: Directory
    /// False on a cluster node that started without a local copy, until it has read the cluster's entries.
    package internal(set) var hasSynchronized = true
    package private(set) var digest = RegistryDigest()
    /// Derived from the audit records.
    package private(set) var tenures = Tenures()
    /// The entries that decide access.
    ///
    /// The audit entries are in `trail`, so that a change neither copies nor scans them.
    private(set) var entries: [RegistryEntry.Name: RegistryEntry] = [:]
    /// The names of the `replacement` entries, by the digest of the key that they replace.
    private(set) var replacements: [String: Set<RegistryEntry.Name>] = [:]
    private(set) var trail = AuditTrail()
    /// Where the trail has the record that began each tenure, unless it has deleted that.
    private(set) var tenureRecords: [DirectoryItem: AuditTrail.Position] = [:]
    /// The sections that record handovers of names, until they are full.
    private var sectionsWithAllHandovers: Set<AuditTrail.Section> = [.changes, .fileEdits]
    /// Sessions and callback keys that expired before this Unix time need no entry.
    private(set) var horizon = 0

    package init(file: Configuration) {
        self.file = Directory(file)
    }

    /// The entries together with the audit trail, which may have tens of thousands.
    var allEntries: [RegistryEntry] { Array(entries.values) + trail.entries }

    /// Adds an entry unless a newer one is known, and returns whether it was added.
    @discardableResult
    mutating func merge(_ entry: RegistryEntry) -> Bool {
        if let record = entry.auditRecord { return addToTrail(entry, of: record) }

        let name = entry.header.name
        if isObsolete(entry) { return false }
        if let known = entries[name] {
            guard entry.supersedes(known) else { return false }
            digest.toggle(known)
        }

        entries[name] = entry
        digest.toggle(entry)
        if case .replacement(let replacement) = entry.content {
            replacements[replacement.replaces, default: []].insert(name)
        }
        return true
    }

    private mutating func addToTrail(_ entry: RegistryEntry, of record: HistoryEntry) -> Bool {
        guard let section = AuditTrail.Section(of: record) else { return false }
        guard case .added(let deleted) = trail.add(entry, to: section) else { return false }
        digest.toggle(entry)
        if let deleted {
            digest.toggle(deleted)
        }
        if let start = TenureStart(recordedIn: record), start.time > tenures.start(of: start.item) {
            tenures.begin(start.item, at: start.time)
            tenureRecords[start.item] = entry.auditPosition
        }

        // A full section may have lost the record of a handover. From now on, we see each one before it is deleted.
        if sectionsWithAllHandovers.contains(section), let oldest = trail.oldest(inFull: section) {
            tenures.beginAll(at: Int(oldest.atMs))
            sectionsWithAllHandovers.remove(section)
        }
        return true
    }

    /// Deletes the sessions and callback keys that expired before a Unix time, and returns whether there were any.
    mutating func forgetEntries(expiredBefore time: Int) -> Bool {
        horizon = time
        let obsolete = entries.values.filter(isObsolete)
        for entry in obsolete {
            entries[entry.header.name] = nil
            digest.toggle(entry)
        }
        return !obsolete.isEmpty
    }

    private func isObsolete(_ entry: RegistryEntry) -> Bool {
        switch entry.content {
        case .sessionEnd(let expiry, _): expiry < horizon
        case .previousKeys(let keys): keys.end < horizon - Self.previousKeysRetentionSeconds
        default: false
        }
    }

    /// Replaces the apps and clients that come from the configuration file.
    mutating func setFile(_ configuration: Configuration) {
        file = Directory(configuration)
    }

    /// Whether the registry has exactly this entry.
    ///
    /// A newer entry does not count, because it may come from a node that never saw the rest of the same change.
    package func includes(_ header: RegistryEntry.Header) -> Bool {
        entries[header.name]?.header.version == header.version
    }

    /// Encodes every entry that a registry with the other digest may lack.
    package func records(missingFrom other: RegistryDigest) -> [[UInt8]] {
        allEntries.filter { digest.differs(from: other, around: $0) }.map(\.json)
    }

    /// Decodes the records that this registry does not have yet.
    func unknownEntries(in records: [[UInt8]]) -> [RegistryEntry] {
        let known = Set(allEntries.map(\.hash))
        return records.filter { !known.contains(RegistryDigest.hash(of: $0)) }.compactMap(RegistryEntry.init(json:))
    }

    /// Nil if there is no such app or client.
    package func source(of item: DirectoryItem) -> Source? {
        if file.contains(item) { return .file }
        return entry(defining: item) == nil ? nil : .api
    }

    /// The version and the author of an app or a client, or nil if it was not added through the API.
    package func header(of item: DirectoryItem) -> RegistryEntry.Header? {
        file.contains(item) ? nil : entry(defining: item)?.header
    }

    /// Whether the item was added through the API, and has since been removed or revoked.
    package func hasRemoved(_ item: DirectoryItem) -> Bool {
        entries[.item(item)].map(amended)?.isRemoval == true
    }

    /// The lowest version counter that supersedes the present entry.
    func nextCounter(for name: RegistryEntry.Name) -> Int {
        let previous = entries[name]?.header.version.counter ?? 0
        return previous == .max ? .max : previous + 1
    }

    /// Nil if the item was never added, or has been removed.
    func entry(defining item: DirectoryItem) -> RegistryEntry? {
        guard let entry = entries[.item(item)].map(amended), !entry.isRemoval else { return nil }
        return entry
    }

    // MARK: The directory

    /// Builds the directory of everything that the node serves.
    ///
    /// If the file and an entry use the same name or mirror key, the file wins.
    package func makeDirectory() -> Directory {
        var configuration = file.configuration
        let fileMirrors = configuration.mirrorNames
        var formerOwners: [String: String] = [:]
        var endedSessions: [String: Int] = [:]
        var previousKeys: [PreviousCallbackKeys] = []
        var suspendedClients: Set<String> = []
        for (name, entry) in entries {
            switch (name, amended(entry).content) {
            case (_, .app(var app)) where !file.contains(.app(app.id)):
                app.mirrors.removeAll { fileMirrors.contains($0.name) }
                app.callback?.restrictSubscribers(to: configuration.node.subscriberNetworks)
                configuration.apps.append(app)
            case (_, .client(let client)) where !file.contains(.client(client.id)):
                configuration.clients.append(client)
            case (.expiry(let digest), .expiry(_, let owner)):
                formerOwners[digest] = owner
            case (.session(let id), .sessionEnd(let expiry, _)):
                endedSessions[id] = expiry
            case (.callbackKeys(let digest), .previousKeys(let keys)):
                previousKeys.append(PreviousCallbackKeys(keys.pair, end: min(keys.end, expiry(ofKey: digest) ?? .max)))
            case (.suspension(_, let client), .suspension(isLifted: false)):
                suspendedClients.insert(client)
            default:
                break
            }
        }
        configuration.clients = configuration.clients.map { client in
            var client = applyingKeyExpiry(of: client)
            client.isSuspended = suspendedClients.contains(client.id)
            return client
        }
        return Directory(
            configuration,
            mayBeIncomplete: !hasSynchronized && file.configuration.hasAdmin,
            formerOwners: formerOwners,
            endedSessions: endedSessions,
            previousCallbackKeys: previousKeys
        )
    }

    /// Applies the registry's expiry times to a client's keys.
    ///
    /// An expired or revoked key stays with its client, so that the gateway still recognizes it in a query.
    private func applyingKeyExpiry(of client: Client) -> Client {
        var client = client
        for (index, key) in client.keys.enumerated() {
            if let end = expiry(ofKey: key.digest.hex) {
                client.keys[index].expiry = min(end, key.expiry ?? .max)
            }
        }
        return client
    }

    // MARK: Conflicts and failures

    /// Returns the entries that share a name or a mirror key with an item in `configuration`, in sorted order.
    package func conflicts(with configuration: Configuration) -> [DirectoryItem] {
        let fileItems =
            configuration.apps.map { DirectoryItem.app($0.id) } + configuration.clients.map { .client($0.id) }
        var conflicts = Set(fileItems.filter { entry(defining: $0) != nil })

        let fileMirrors = configuration.mirrorNames
        for entry in entries.values {
            if case .app(let app) = entry.content, app.mirrors.contains(where: { fileMirrors.contains($0.name) }) {
                conflicts.insert(.app(app.id))
            }
        }
        return conflicts.sorted()
    }

    /// The conflicts that reloading with this configuration would add to the existing ones.
    package func newConflicts(with configuration: Configuration) -> [DirectoryItem] {
        let known = Set(conflicts(with: file.configuration))
        return conflicts(with: configuration).filter { !known.contains($0) }
    }

    /// The first conflict with the file, and the first entry that cannot be used.
    var failures: [RegistryFailure] {
        var unusable: [DirectoryItem] = []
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
    func contains(_ item: DirectoryItem) -> Bool {
        switch item {
        case .app(let id): app(id: id.rawValue) != nil
        case .client(let id): client(id: id) != nil
        }
    }
}
