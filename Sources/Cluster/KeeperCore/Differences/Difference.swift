/// One way in which another node's configuration differs from this node's.
package struct Difference: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        case onlyHere(Inventory.Item)
        case onlyThere(Inventory.Item)
        /// Both nodes have the item, but configure it differently.
        ///
        /// If several aspects differ, the most important one is given.
        case unequal(Inventory.Item, Inventory.Aspect)
        /// The digests differ, but the other node's inventory could not be fetched.
        case unknown
    }

    package var peer: NodeName
    package var kind: Kind

    package init(_ peer: NodeName, _ kind: Kind) {
        self.peer = peer
        self.kind = kind
    }
}

extension Difference.Kind {
    var alarmKind: ClusterAlarm.Kind {
        guard case .client = item else { return .appsDiffer }
        return .clientsDiffer
    }

    /// The app or client that differs, or nil if that is unknown.
    package var item: Inventory.Item? {
        switch self {
        case .onlyHere(let item), .onlyThere(let item), .unequal(let item, _): item
        case .unknown: nil
        }
    }
}
