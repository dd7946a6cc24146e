/// How the other nodes' configurations differ from this node's, worked out once so that asking costs nothing.
package struct Comparison: Equatable, Sendable {
    /// Up to this many apps, and as many clients, get an alarm of their own; one more alarm counts the rest.
    private static let maxListed = 5

    /// The alarms about all peers together.
    package private(set) var alarms: [Alarm] = []
    /// The alarms about each peer that differs.
    package private(set) var alarmsByPeer: [NodeName: [Alarm]] = [:]
    /// For each app, the peers that have another AppSecret for it, with the hash of that.
    private(set) var otherSecrets: [AppID: [NodeName: Fingerprint]] = [:]

    package init() {}

    /// Sums up the differences between `node` and its peers, in time proportional to their number.
    package init(_ differences: [Difference], on node: NodeName) {
        alarms = Self.alarms(for: differences, on: node)
        alarmsByPeer = Dictionary(grouping: differences, by: \.peer).mapValues { Self.alarms(for: $0, on: node) }
        for difference in differences {
            guard case .unequal(.app(let app), .secret) = difference.kind else { continue }
            otherSecrets[app, default: [:]][difference.peer] = difference.theirHash
        }
    }

    /// The same difference from several peers makes one alarm, which names them all.
    private static func alarms(for differences: [Difference], on node: NodeName) -> [Alarm] {
        let byKind = Dictionary(grouping: differences, by: \.kind)
        var seen: Set<Difference.Kind> = []
        let distinct = differences.map(\.kind).filter { seen.insert($0).inserted }

        var alarms: [Alarm] = []
        for alarmKind in [Alarm.Kind.clientsDiffer, .appsDiffer] {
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
