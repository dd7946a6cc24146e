/// One way in which another node's configuration differs from this node's.
package struct Difference: Hashable, Sendable {
    /// What differs.
    package enum Kind: Hashable, Sendable {
        case onlyHere(Inventory.Item)
        case onlyThere(Inventory.Item)
        /// Both nodes have the item; this is the gravest aspect in which it differs.
        case unequal(Inventory.Item, Inventory.Aspect)
        /// The digests differ, but the other node cannot be asked for its inventory.
        case unknown
    }

    /// The other node.
    package var peer: NodeName
    /// What differs.
    package var kind: Kind
    /// For `unequal`, the other node's hash of that aspect.
    var theirHash: Fingerprint?

    /// Describes a difference.
    package init(_ peer: NodeName, _ kind: Kind, theirHash: Fingerprint? = nil) {
        self.theirHash = theirHash
        self.peer = peer
        self.kind = kind
    }
}

extension Difference.Kind {
    var alarmKind: Alarm.Kind {
        guard case .client = item else { return .appsDiffer }
        return .clientsDiffer
    }

    /// The difference for people, with the names of the nodes and of the app or client.
    func trouble(between node: NodeName, and peers: [NodeName]) -> Trouble {
        let here = Trouble.Argument.text(node.rawValue)
        let there = Trouble.Argument.text(peers.map(\.rawValue).joined(separator: ", "))
        let name = item.map { Trouble.Argument.text($0.name) }
        let names = ["name": name, "node": here, "other": there]
        let swapped = ["name": name, "node": there, "other": here]
        return switch self {
        case .onlyHere(.app): Trouble("apps-differ", names)
        case .onlyThere(.app): Trouble("apps-differ", swapped)
        case .onlyHere(.client): Trouble("clients-differ", names)
        case .onlyThere(.client): Trouble("clients-differ", swapped)
        case .unequal(_, .secret): Trouble("apps-differ.secret", names)
        case .unequal(.app, _): Trouble("apps-differ.settings", names)
        case .unequal(.client, .keys): Trouble("clients-differ.keys", names)
        case .unequal(.client, .rights): Trouble("clients-differ.rights", names)
        case .unequal(.client, .settings): Trouble("clients-differ.limits", names)
        case .unknown: Trouble("nodes-differ", names)
        }
    }

    private var item: Inventory.Item? {
        switch self {
        case .onlyHere(let item), .onlyThere(let item), .unequal(let item, _): item
        case .unknown: nil
        }
    }
}
