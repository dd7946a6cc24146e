import Basics
import KeeperConfiguration
import KeeperCore

/// Builds the entries of a change that the planner has accepted.
extension ChangePlanner {
    /// In Unix seconds.
    var now: Int { unixMilliseconds / 1000 }

    // MARK: Apps and clients

    var removal: RegistryEntry {
        RegistryEntry(.init(header: nextDefinitionHeader))
    }

    /// The requested client's new entry.
    func definition(_ settings: JSONValue, keys: [RegistryEntry.IssuedKey]?) -> RegistryEntry {
        RegistryEntry(.init(header: nextDefinitionHeader, settings: settings, keys: keys))
    }

    /// The change for a request that the present definition of its app or client already satisfies.
    func idle(_ summary: DirectoryChange) -> Change {
        Change(summary: summary, entries: [registry.entries[.item(request.item)]].compactMap(\.self), isIdle: true)
    }

    /// A new entry, without the app, for each run-time client that lists it.
    func entriesUnlisting(_ app: AppID) -> [RegistryEntry] {
        let clients = directory.configuration.clients.filter { $0.apps?.contains(app) == true }
        return clients.compactMap { client in
            let item = DirectoryItem.client(client.id)
            guard !registry.file.contains(item), let previous = registry.entry(defining: item)?.stored else {
                return nil
            }

            var settings = previous.settings
            let others = (settings?.members["apps"]?.items ?? []).filter { $0 != .text(app.rawValue) }
            let wouldBeMonitor = others.isEmpty && client.permissions == [.observe]
            settings?[at: ["apps"]] = wouldBeMonitor ? .text("none") : .list(others)
            return RegistryEntry(.init(header: nextHeader(for: .item(item)), settings: settings, keys: previous.keys))
        }
    }

    /// The origin for a new client, which is later than that of any revoked one with the same name.
    func newOrigin(ofClient id: String) -> Int {
        let earliest = registry.lastEndedOrigin(ofClient: id).map { min($0, .max - 1) + 1 } ?? 0
        return max(now, earliest)
    }

    /// The entry that ends the client with these keys, but not a successor that this node has not seen.
    func endEntry(ofClient id: String, keys: [RegistryEntry.IssuedKey]) -> RegistryEntry {
        RegistryEntry(.init(header: nextHeader(for: .revokedClient(id)), end: Registry.origin(of: keys)))
    }

    // MARK: Keys

    var issuedKey: RegistryEntry.IssuedKey { RegistryEntry.IssuedKey(newKey, at: now, by: request.author) }

    /// The entry that ends a key at a Unix time, unless it ends earlier already.
    func expiryEntry(ofKey digest: String, owner: String?, at end: Int) -> RegistryEntry {
        let name = RegistryEntry.Name.expiry(digest: digest)
        if let known = registry.entries[name], case .expiry(let knownEnd, _) = known.content, knownEnd <= end {
            return known
        }

        // A revocation's counter says since when the key is invalid. Whatever the nodes' clocks say, that is after
        // every use that we have accepted, and no later than the end of a grace period.
        let afterLastUse = max(unixMilliseconds, registry.lastIssueMilliseconds(byKey: digest) ?? 0)
        let counter = min(afterLastUse, registry.endMilliseconds(ofKey: digest) ?? .max)
        return RegistryEntry(.init(header: header(for: name, counter: counter), end: end, owner: owner))
    }

    /// The entries that end the `admin` permission of a client's present keys at a Unix time, if it has it.
    func entriesEndingAdmin(_ id: String, at end: Int) -> [RegistryEntry] {
        guard let client = directory.client(id: id), client.can(.admin) else { return [] }
        let permissions = Set(client.keys.map { registry.adminPermission(ofKey: $0.digest.hex) })
        return permissions.sorted().map { expiryEntry(ofKey: $0, owner: id, at: end) }
    }

    func replacementEntry(ofKey replaced: String, by key: RegistryEntry.IssuedKey) -> RegistryEntry {
        let replacement = RegistryEntry.Replacement(
            key: key,
            replaces: registry.ancestor(ofKey: replaced),
            issuer: request.authorKey.hex
        )
        let header = nextHeader(for: .replacementKey(digest: replacement.key.digest))
        return RegistryEntry(.init(header: header, replacement: replacement))
    }

    func entry(keeping pair: CallbackKeyPair, for grace: Duration) -> RegistryEntry {
        registry.entry(
            keeping: pair,
            for: grace,
            by: request.author,
            unixMilliseconds: unixMilliseconds,
            versionID: versionID
        )
    }

    // MARK: Subscribers

    /// The origin for a new or redirected subscriber, which is later than that of any ended one with the same name.
    func newOrigin(of subscriber: Subscriber) -> Subscriber.Origin {
        let previous = directory.app(id: subscriber.id.app.rawValue)?.subscribers.first { $0.id == subscriber.id }
        let endedTimes = [previous?.originTime, registry.lastEndedOrigin(of: subscriber.id)].compactMap(\.self)
        let earliest = endedTimes.max().map { $0 + 1 } ?? 0
        return Subscriber.Origin(author: request.author, time: max(now, earliest))
    }

    func endEntry(of subscriber: Subscriber) -> RegistryEntry {
        let header = nextHeader(for: .subscriber(subscriber.id.name, of: subscriber.id.app))
        return RegistryEntry(.init(header: header, end: subscriber.originTime))
    }

    // MARK: Versions

    /// The header for the requested app's or client's new settings, or for its removal.
    var nextDefinitionHeader: RegistryEntry.Header {
        let name = RegistryEntry.Name.item(request.item)
        return isOffline ? header(for: name, counter: registry.nextCounter(for: name)) : nextHeader(for: name)
    }

    func nextHeader(for name: RegistryEntry.Name) -> RegistryEntry.Header {
        header(for: name, counter: max(registry.nextCounter(for: name), unixMilliseconds))
    }

    private func header(for name: RegistryEntry.Name, counter: Int) -> RegistryEntry.Header {
        let version = RegistryEntry.Version(counter: counter, id: versionID)
        return RegistryEntry.Header(name: name, version: version, author: request.author, changedAt: now)
    }
}
