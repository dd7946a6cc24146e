import KeeperConfiguration
package import KeeperCore
import KeeperNode

/// The outcome of discarding a subscriber's backlog.
package struct DiscardResult: Encodable, Sendable {
    /// How many events were deleted.
    package let discarded: Int
    /// The nodes that did not confirm.
    ///
    /// Their events will still be delivered when they come back.
    package let pending: [NodeName]
}

/// Deletes a subscriber's backlog on every node that is up, and in Redis.
struct BacklogDiscarder: Sendable {
    let node: any NodeView
    let host: any CallbackHost
    let store: EventStore
    let relay: Relay
    let monitor: BacklogMonitor

    /// Deletes the rows first, or the nodes would refill the queue.
    ///
    /// - Throws: If Redis is unavailable.
    func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> DiscardResult {
        await monitor.refresh()
        if let error = monitor.overview.redisError { throw error }

        let view = node.cluster
        let counts = await discardRows(of: subscriber, hereAndOn: view.peers.map(\.status))
        let queuedCount = try await store.shared?.discard(subscriber) ?? 0

        for _ in 1...InboxRecords.maxAttempts {
            var records = InboxRecords(host.backlogs)
            records.forget(subscriber, except: Set(counts.keys))
            if await host.updateBacklogs(records.changes) { break }
        }
        await monitor.refresh(lag: .zero)

        let pending = view.members.map(\.name).filter { counts[$0] == nil }
        return DiscardResult(discarded: counts.values.reduce(queuedCount, +), pending: pending)
    }

    /// Returns how many events each node that confirmed had only on its disk.
    private func discardRows(of subscriber: Subscriber.ID, hereAndOn peers: [NodeStatus]) async -> [NodeName: Int] {
        await withTaskGroup(of: (NodeName, Int?).self) { group in
            group.addTask { (node.state.me.name, await relay.discard(subscriber)) }
            for peer in peers {
                group.addTask { (peer.name, await host.askToDiscardEvents(of: subscriber, at: peer)) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }
}
