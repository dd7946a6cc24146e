/// A node's apps and clients as keyed hashes, so that nodes can compare configurations without revealing secrets.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Inventory: Equatable, Codable, Sendable {
    package enum Item: Hashable, Comparable, Codable, Sendable {
        case app(AppID)
        case client(String)

        /// The appid or the client ID.
        package var name: String {
            switch self {
            case .app(let id): id.rawValue
            case .client(let id): id
            }
        }
    }

    /// A part of an app's or a client's configuration.
    ///
    /// The cases are in order of importance.
    package enum Aspect: String, CaseIterable, Codable, CodingKeyRepresentable, Sendable {
        /// An app's AppSecret.
        case secret
        /// A client's keys and their expiry times.
        case keys
        /// A client's permissions: `can`, `apps`, `calls` and `from`.
        case permissions
        /// All other settings that affect behaviour.
        case settings
    }

    /// Each item's hashes, keyed by aspect.
    package var items: [Item: [Aspect: Fingerprint]]
    /// A hash of the whole inventory, sent with every tick.
    package var digest: Fingerprint

    /// Creates an inventory from hashes of the settings.
    ///
    /// They cover secrets, so never display them.
    package init(items: [Item: [Aspect: Fingerprint]], digest: Fingerprint) {
        self.items = items
        self.digest = digest
    }

    /// Returns one difference for each item that is not the same on `peer`.
    ///
    /// Apps come before clients, and each group is sorted by name.
    package func differences(from theirs: Inventory, of peer: NodeName) -> [Difference] {
        let all = Set(items.keys).union(theirs.items.keys)
        return all.sorted().compactMap { item in
            guard let ourHashes = items[item] else { return Difference(peer, .onlyThere(item)) }
            guard let theirHashes = theirs.items[item] else { return Difference(peer, .onlyHere(item)) }
            let aspect = Aspect.allCases.first { ourHashes[$0] != theirHashes[$0] }
            return aspect.map { Difference(peer, .unequal(item, $0)) }
        }
    }
}
