internal import KeeperCore
package import KeeperHTTP

extension Configuration {
    /// What is different here, as far as a running node is concerned.
    package func differences(from old: Configuration) -> Reload {
        let before = Dictionary(old.apps.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
        let now = Set(apps.map(\.id))
        let movesState = cluster == nil && old.cluster == nil && storage != old.storage
        let times = [\Schedule.callTimeout, \.overlap, \.watch]
        return Reload(
            added: apps.map(\.id).filter { before[$0] == nil },
            removed: old.apps.map(\.id).filter { !now.contains($0) },
            changed: apps.filter { app in before[app.id].map { $0 != app } ?? false }.map(\.id),
            appCount: apps.count, clientCount: clients.count,
            needsRestart: [
                ("cluster", cluster != old.cluster || schedule.ttl != old.schedule.ttl),
                ("node", node != old.node || movesState || (tls == nil) != (old.tls == nil)),
                (
                    "wechat",
                    wechat != old.wechat || times.contains { schedule[keyPath: $0] != old.schedule[keyPath: $0] }
                ),
                ("alarms", alarms != old.alarms),
                ("audit", audit != old.audit),
            ].filter(\.1).map(\.0))
    }

    /// The lists that were not empty before and are here: so does a file look that is cut off, or being written.
    package func emptiedLists(since old: Configuration) -> [String] {
        [("apps", apps.isEmpty && !old.apps.isEmpty), ("clients", clients.isEmpty && !old.clients.isEmpty)]
            .filter(\.1).map(\.0)
    }

    /// The ids of the clients that are new here, gone, or may do something else, in order.
    package func differentClients(from old: Configuration) -> [String] {
        let (before, now) = (old.clientsByID, clientsByID)
        return Set(before.keys).union(now.keys).filter { before[$0] != now[$0] }.sorted()
    }

    private var clientsByID: [String: Client] {
        Dictionary(clients.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
    }
}
