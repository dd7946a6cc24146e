/// Who is up, as one node sees it.
///
/// `MemberTracker` derives it from the roster, the heartbeats and the members' responses. Two nodes may have different
/// views, so the rules of `CallGuard` never depend on it.
package struct ClusterView: Sendable {
    /// Every node that has joined and has not been removed, sorted by name and including this one.
    package let members: [ClusterMember]
    /// The other members that are up.
    package let peers: [ClusterMember]

    package init(of me: NodeName, members: [ClusterMember]) {
        self.members = members
        peers = members.filter { $0.state == .up && $0.name != me }
    }

    package subscript(name: NodeName) -> ClusterMember? { members.first { $0.name == name } }

    /// The leader according to the peers, for a node that cannot read the lease itself.
    package var leaderNamedByPeers: NodeStatus? {
        let name = peers.first { $0.status.hasStore }?.status.leader
        return name.flatMap { self[$0]?.status }
    }

    /// The peers that could take the lease.
    var candidates: [NodeStatus] { peers.filter { $0.hasHeartbeat && $0.status.mayLead }.map(\.status) }

    /// The peers to ask for a credential.
    ///
    /// If some can read the store, the others are left out, because they have nothing newer.
    var lookupTargets: [NodeStatus] {
        let responding = peers.filter(\.isResponding).map(\.status)
        let withStore = responding.filter(\.hasStore)
        return withStore.isEmpty ? responding : withStore
    }
}
