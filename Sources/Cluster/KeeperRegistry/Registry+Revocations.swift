import Basics
import KeeperConfiguration
import KeeperCore

/// Applies the entries that end a key, a client or a subscriber to the definitions of clients and apps.
///
/// Two nodes that cannot reach each other may both rewrite a definition, and only one version survives. So whatever
/// removes access has an entry of its own, which holds whichever definition wins.
extension Registry {
    /// The expiry time given to revoked keys.
    ///
    /// Zero is in the past even if a node's clock is badly wrong.
    static let revoked = 0

    /// Returns a definition without its removed subscribers, or with the keys that were issued without Redis.
    ///
    /// The definition of a revoked client becomes a removal.
    func amended(_ entry: RegistryEntry) -> RegistryEntry {
        switch entry.content {
        case .app(let app) where app.subscribers.contains(where: hasEnded):
            let ended = app.subscribers.filter(hasEnded).map(\.id.name)
            let path = ["callback", "subscribers"]
            var stored = entry.stored
            let listed = stored.settings?[at: path]?.items ?? []
            stored.settings?[at: path] = .list(listed.filter { !ended.contains($0.members["id"]?.string ?? "") })
            return RegistryEntry(stored)
        case .client(let client) where isRevoked(client.id, definedBy: entry):
            return RegistryEntry(.init(header: entry.header))
        case .client(let client) where !replacements.isEmpty:
            let unlisted = unlistedReplacements(of: client)
            guard !unlisted.isEmpty else { break }
            var stored = entry.stored
            stored.keys?.insert(contentsOf: unlisted, at: 0)
            return RegistryEntry(stored)
        default:
            break
        }
        return entry
    }

    // MARK: Clients

    /// When the client with these keys was added, in Unix seconds.
    ///
    /// A rotation passes this on to the new key, so a revocation ends even the keys that its node has not seen,
    /// whatever the clocks say. A key without an origin has only its own time. That is rounded up, because its client
    /// may have been added in the same second as a revoked predecessor.
    static func origin(of keys: [RegistryEntry.IssuedKey]) -> Int {
        keys.map { $0.clientOrigin ?? min($0.createdAt, .max - 1) + 1 }.min() ?? 0
    }

    /// The latest origin that a revocation of this client covers, if there has been one.
    func lastEndedOrigin(ofClient id: String) -> Int? {
        guard case .originEnd(let time) = entries[.revokedClient(id)]?.content else { return nil }
        return time
    }

    private func isRevoked(_ id: String, definedBy entry: RegistryEntry) -> Bool {
        guard let lastEnded = lastEndedOrigin(ofClient: id) else { return false }
        return Self.origin(of: entry.stored.keys ?? []) <= lastEnded
    }

    // MARK: Subscribers

    /// The origin time of the last subscriber with this name that was removed, if any.
    func lastEndedOrigin(of id: Subscriber.ID) -> Int? {
        guard case .originEnd(let time) = entries[.subscriber(id.name, of: id.app)]?.content else { return nil }
        return time
    }

    private func hasEnded(_ subscriber: Subscriber) -> Bool {
        guard let lastEnded = lastEndedOrigin(of: subscriber.id) else { return false }
        return subscriber.originTime <= lastEnded
    }

    // MARK: Keys

    /// Whether the key is still valid at `time` (in Unix seconds), given any rotation or revocation.
    func isValid(key digest: String, at time: Int) -> Bool {
        guard let end = expiry(ofKey: digest) else { return true }
        return time < end
    }

    /// The key's expiry time in Unix seconds, or nil if it has not been rotated or revoked.
    func expiry(ofKey digest: String) -> Int? {
        var end: Int?
        if case .expiry(let time, _) = entries[.expiry(digest: digest)]?.content {
            end = time
        }
        return end == Self.revoked || isVoid(key: digest) ? Self.revoked : end
    }

    /// Whether any client has this key or used to have it, as far as this node's file and the entries tell.
    func hasEverHad(key digest: [UInt8]) -> Bool {
        if entries[.expiry(digest: digest.hex)] != nil || entries[.replacementKey(digest: digest.hex)] != nil {
            return true
        }
        // This includes a definition that the file overrides on this node.
        let defined = entries.values.compactMap { entry -> Client? in
            guard case .client(let client) = entry.content else { return nil }
            return client
        }
        return (defined + file.configuration.clients).contains { $0.keys.contains { $0.digest == digest } }
    }

    /// When the key stopped working or will stop, in Unix milliseconds.
    func endMilliseconds(ofKey digest: String) -> Int? {
        guard let entry = entries[.expiry(digest: digest)], case .expiry(let end, _) = entry.content else { return nil }
        return end == Self.revoked ? entry.header.version.counter : min(end, .max / 1000) * 1000
    }

    /// A digest that stands for the `admin` permission of this key and of all its replacements.
    ///
    /// It ends like a key. That covers an admin that is demoted, or that has replaced its key on an isolated node.
    func adminPermission(ofKey digest: String) -> String {
        Crypto.sha256("admin \(ancestor(ofKey: digest))".utf8).hex
    }

    /// When a key was last issued without Redis with this admin key or `adminPermission`, in Unix milliseconds.
    func lastIssueMilliseconds(byKey digest: String) -> Int? {
        let issued = replacements.values.joined().compactMap(replacement(named:))
        return issued.filter { authority(of: $0.replacement).contains(digest) }.map(\.version.counter).max()
    }

    /// The digests that must not have ended when a replacement is issued.
    private func authority(of replacement: RegistryEntry.Replacement) -> [String] {
        [replacement.issuer, adminPermission(ofKey: replacement.issuer)]
    }

    /// Whether the key was issued by an admin that had already lost its key or permission, or with a void key.
    ///
    /// An isolated node cannot know that an admin has been revoked. Without this rule, the admin could rotate a key
    /// there, and the new key would work everywhere once the node is back.
    private func isVoid(key digest: String) -> Bool {
        var digest = digest
        // Damaged entries could form a cycle.
        var visited: Set<String> = []
        while let issued = replacement(named: .replacementKey(digest: digest)), visited.insert(digest).inserted {
            let ends = authority(of: issued.replacement).compactMap(endMilliseconds(ofKey:))
            if ends.contains(where: { $0 < issued.version.counter }) { return true }
            digest = issued.replacement.issuer
        }
        return false
    }

    /// The digest of the last key that was issued with Redis before this one, or its own if it is such a key.
    func ancestor(ofKey digest: String) -> String {
        replacement(named: .replacementKey(digest: digest))?.replacement.replaces ?? digest
    }

    /// The valid keys, newest first, from rotations without Redis whose definition has lost to a concurrent one.
    ///
    /// They belong to the client only until it gets a key with Redis, so a concurrent rotation there ends them.
    private func unlistedReplacements(of client: Client) -> [RegistryEntry.IssuedKey] {
        let listed = client.keys.map(\.digest.hex)
        guard let newest = listed.first, let names = replacements[ancestor(ofKey: newest)] else { return [] }

        let keys = names.compactMap(replacement(named:)).sorted { $0.version > $1.version }.map(\.replacement.key)
        return keys.filter { !listed.contains($0.digest) && expiry(ofKey: $0.digest) == nil }
    }

    private func replacement(
        named name: RegistryEntry.Name
    ) -> (replacement: RegistryEntry.Replacement, version: RegistryEntry.Version)? {
        guard let entry = entries[name], case .replacement(let replacement) = entry.content else { return nil }
        return (replacement, entry.header.version)
    }
}

extension Subscriber {
    /// In Unix seconds.
    var originTime: Int { origin?.time ?? 0 }
}
