import FoundationEssentials
package import KeeperCore
package import KeeperStore

/// What an operator sees of the callbacks at one node.
package struct InboxOverview: Sendable {
    /// As it last was, if it cannot be read now.
    package var inbox = InboxReport()
    /// Why it cannot be read now.
    package var inboxError: StoreError?
    /// This node's own; empty on a single node.
    package var spool = InboxReport()

    /// The subscribers for which events wait, whether or not they still exist.
    package var subscribersWithBacklog: Set<Subscriber.ID> {
        Set([inbox, spool].flatMap { $0.queues.filter { $0.value.backlog > 0 }.keys })
    }

    /// The subscriber's queue in the inbox, together with what waits in the spool.
    package func queue(of subscriber: Subscriber.ID) -> InboxReport.Queue {
        var queue = inbox.queues[subscriber] ?? InboxReport.Queue()
        guard let spooled = spool.queues[subscriber] else { return queue }

        queue.backlog += spooled.backlog
        queue.oldest = [queue.oldest, spooled.oldest].compactMap(\.self).min()
        queue.lostCount += spooled.lostCount
        queue.lastLostAt = [queue.lastLostAt, spooled.lastLostAt].compactMap(\.self).max()

        let lastFailedAt = [queue.lastFailedAt, spooled.lastFailedAt].compactMap(\.self).max()
        if lastFailedAt != queue.lastFailedAt {
            queue.lastFailure = spooled.lastFailure
            queue.lastFailedAt = lastFailedAt
        }
        return queue
    }
}
