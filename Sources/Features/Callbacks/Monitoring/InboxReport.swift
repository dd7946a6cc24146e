import Basics
package import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// What one node knows about a subscriber's events.
struct QueueReport: Codable, Equatable, Sendable {
    /// Larger than any real count, and small enough that sums cannot overflow.
    static let maxCount = 1 << 42

    /// The number of rows in the node's inbox, including delivered events that it has not seen a receipt for.
    var heldCount = 0
    /// The number of rows that are not in Redis.
    var unqueuedCount = 0
    var oldest: Date?
    /// Whether Redis rejected the last offer because the queue was full.
    var isFull = false

    /// The number of dropped events.
    ///
    /// It resets after `StoredEvent.maxAge` with no losses.
    var lostCount = 0
    var lastLostAt: Date?

    /// The most recent delivery failure since the node started.
    var lastFailure: DatedFailure?

    /// The number of rows that the node believes to be in Redis.
    var offeredCount: Int { heldCount - unqueuedCount }

    fileprivate var lastFailureAt: Date { lastFailure?.at ?? .distantPast }
}

/// A failed delivery, and when it happened.
package struct DatedFailure: Codable, Equatable, Sendable {
    package let cause: DeliveryFailure
    package let at: Date
}

/// The callbacks' section of a node's status.
///
/// It has no timestamp that ticks, so an idle node's section stays the same.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
struct InboxReport: Codable, Equatable, Sendable {
    /// The maximum number of queues in a published report (see `truncated`).
    static let maxPublishedQueues = 256

    let node: NodeName
    /// The id of the node's inbox, or nil until it has been able to read it.
    var inbox: String?
    var queues: [Subscriber.ID: QueueReport] = [:]
    /// The `lastLoss` of the latest snapshot after which the node has checked its offered rows.
    var lastRedisLoss = Date(unixMilliseconds: 0)
    /// When the inbox, its counts or `lastRedisLoss` last changed, by the node's clock.
    var changedAt = Date(unixMilliseconds: 0)

    /// False while the node cannot read the queues in Redis.
    var canUseQueues = true
    /// The subscribers that this node cannot reach, and leaves to other nodes.
    var unreachable: Set<Subscriber.ID> = []
    var keyUses: [CallbackKeyTracker.Use] = []

    var unqueuedCount: Int { queues.values.map(\.unqueuedCount).reduce(0, +) }

    /// The part of the report that stays true after the node has stopped.
    var durablePart: InboxReport {
        let used = queues.filter { $0.value.heldCount > 0 || $0.value.lostCount > 0 }
        let counts = used.mapValues { queue in
            var queue = queue
            queue.isFull = false
            queue.lastFailure = nil
            return queue
        }
        return InboxReport(node: node, inbox: inbox, queues: counts, lastRedisLoss: lastRedisLoss, changedAt: changedAt)
    }

    func isOfSameInbox(as other: InboxReport) -> Bool { node == other.node && inbox == other.inbox }

    /// Updates the counts from the inbox, keeping the delivery failures for `StoredEvent.maxAge`.
    mutating func update(from summary: Inbox.Summary, fullQueues: Set<Subscriber.ID>, redisLoss: Date, at now: Date) {
        let previous = self
        inbox = summary.id
        queues = summary.queues
        lastRedisLoss = redisLoss
        if durablePart != previous.durablePart {
            changedAt = now
        }
        for (subscriber, queue) in previous.queues where queue.lastFailureAt > now - StoredEvent.maxAge.inSeconds {
            queues[subscriber, default: QueueReport()].lastFailure = queue.lastFailure
        }
        for subscriber in fullQueues {
            queues[subscriber]?.isFull = true
        }
    }

    /// The report, limited to `maxPublishedQueues`.
    ///
    /// Queues with unqueued or lost events take priority, followed by those with offered events or recent failures.
    var truncated: InboxReport {
        func rank(_ queue: QueueReport) -> (Int, Int, Date) {
            (queue.unqueuedCount + queue.lostCount, queue.heldCount, queue.lastFailureAt)
        }
        guard queues.count > Self.maxPublishedQueues else { return self }
        // The names break ties, so that the same queues always give the same report.
        let ranked = queues.sortedByName.sorted { rank($0.1) > rank($1.1) }
        var report = self
        report.queues = Dictionary(
            uniqueKeysWithValues: ranked.prefix(Self.maxPublishedQueues).map { ($0.key, $0.value) }
        )
        return report
    }
}

extension Dictionary where Key == Subscriber.ID {
    /// Formats each name once, rather than for every comparison.
    var sortedByName: [Element] {
        map { (name: $0.key.description, entry: $0) }.sorted { $0.name < $1.name }.map(\.entry)
    }
}
