import Basics

/// How the other nodes' configurations differ from this node's, computed once so that queries are cheap.
package struct Comparison: Equatable, Sendable {
    /// The maximum number of apps that get individual alarms.
    ///
    /// The same limit applies to clients. One extra alarm summarizes the rest.
    private static let maxListed = 5

    /// The combined alarms for all peers.
    package private(set) var alarms: [ClusterAlarm] = []
    /// The alarms for each peer that differs.
    package private(set) var alarmsByPeer: [NodeName: [ClusterAlarm]] = [:]
    /// How each app differs on each peer.
    ///
    /// Unlike the alarms, this lists all apps.
    private var appDifferences: [NodeName: [AppID: Difference.Kind]] = [:]
    /// The peers that differ, but whose inventory could not be fetched.
    private var unknownPeers: Set<NodeName> = []

    package init() {}

    /// Summarizes the differences between `node` and its peers, in linear time.
    package init(_ differences: [Difference], on node: NodeName) {
        alarms = Self.alarms(for: differences, on: node)
        alarmsByPeer = Dictionary(grouping: differences, by: \.peer).mapValues { Self.alarms(for: $0, on: node) }
        for difference in differences {
            index(difference)
        }
    }

    /// How `app` differs on `peer`, or nil if both nodes configure it the same way.
    func difference(in app: AppID, from peer: NodeName) -> Difference.Kind? {
        unknownPeers.contains(peer) ? .unknown : appDifferences[peer]?[app]
    }

    private mutating func index(_ difference: Difference) {
        if difference.kind == .unknown {
            unknownPeers.insert(difference.peer)
        }
        guard case .app(let app) = difference.kind.item else { return }
        appDifferences[difference.peer, default: [:]][app] = difference.kind
    }

    /// Creates one alarm per distinct difference, listing every peer that has it.
    private static func alarms(for differences: [Difference], on node: NodeName) -> [ClusterAlarm] {
        let byKind = Dictionary(grouping: differences, by: \.kind)
        let distinct = differences.map(\.kind).withoutDuplicates

        var alarms: [ClusterAlarm] = []
        for alarmKind in [ClusterAlarm.Kind.clientsDiffer, .appsDiffer] {
            let kinds = distinct.filter { $0.alarmKind == alarmKind }
            for kind in kinds.prefix(maxListed) {
                let peers = byKind[kind, default: []].map(\.peer)
                alarms.append(.differs(kind, node: node, peers: peers))
            }
            if kinds.count > maxListed {
                alarms.append(.moreDifferences(alarmKind, count: kinds.count - maxListed))
            }
        }
        return alarms
    }
}
