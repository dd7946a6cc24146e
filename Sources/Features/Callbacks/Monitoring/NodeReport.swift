import Basics
package import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// What one node knows about a subscriber's events.
struct QueueReport: Codable, Equatable, Sendable {
    /// The rows in the node's outbox, including those whose delivery it has not heard of yet.
    var heldCount = 0
    /// Those of them that Redis does not have.
    var unqueuedCount = 0
    var oldest: Date?
    /// Whether Redis has rejected the last offer for lack of room.
    var isFull = false

    /// The count starts again after three days without a loss.
    var lostCount = 0
    var lastLostAt: Date?

    var deliveries = DeliveryHistory()
}

/// What has gone wrong in the deliveries to a subscriber since the node started.
struct DeliveryHistory: Codable, Equatable, Sendable {
    var lastFailure: DatedFailure?
    /// The last push whose sender did not get the subscriber's reply.
    var lastMissedReply: DatedFailure?
    /// When the replying subscriber last replied to a delivery from the queue, for which WeChat was not waiting.
    var lastReplyToRetryAt: Date?

    var lastChange: Date { [lastFailure?.at, lastReplyToRetryAt].compactMap(\.self).max() ?? .distantPast }

    mutating func merge(_ other: DeliveryHistory) {
        lastFailure = [lastFailure, other.lastFailure].compactMap(\.self).max { $0.at < $1.at }
        lastMissedReply = [lastMissedReply, other.lastMissedReply].compactMap(\.self).max { $0.at < $1.at }
        lastReplyToRetryAt = [lastReplyToRetryAt, other.lastReplyToRetryAt].compactMap(\.self).max()
    }
}

/// A failed delivery, and when it happened.
package struct DatedFailure: Codable, Equatable, Sendable {
    package let cause: DeliveryFailure
    package let at: Date
}

/// What a node tells the others about its outbox, through Redis, every second.
struct NodeReport: Codable, Equatable, Sendable {
    /// A node with more queues publishes those that matter most.
    static let maxPublishedQueues = 256

    let node: NodeName
    var queues: [Subscriber.ID: QueueReport] = [:]
    /// The backlogs that this node asks every node to delete.
    var discardRequests: [UInt64: Subscriber.ID] = [:]
    /// The requests that it has carried out, each with the number of unqueued events that it deleted.
    var discarded: [UInt64: Int] = [:]
    /// By the node's own clock.
    var updatedAt = Date(unixMilliseconds: 0)
    /// When another node noticed that the outbox was replaced while it had events that Redis lacks.
    var lostAt: Date?

    var unqueuedCount: Int { queues.values.map(\.unqueuedCount).reduce(0, +) }

    /// Takes new counts from the outbox, and keeps the deliveries of the last three days.
    mutating func update(from stored: [Subscriber.ID: QueueReport], fullQueues: Set<Subscriber.ID>, at now: Date) {
        let previous = queues
        queues = stored
        updatedAt = now
        for (subscriber, queue) in previous where queue.deliveries.lastChange > now - StoredEvent.maxAge.inSeconds {
            queues[subscriber, default: QueueReport()].deliveries = queue.deliveries
        }
        for subscriber in fullQueues {
            queues[subscriber]?.isFull = true
        }
    }

    /// The report with at most `maxPublishedQueues`: first those with unqueued or lost events, then the failing ones.
    var truncated: NodeReport {
        func rank(_ queue: QueueReport) -> (Int, Date) {
            (queue.unqueuedCount + queue.lostCount, queue.deliveries.lastChange)
        }
        let ranked = queues.sorted { rank($0.value) > rank($1.value) }
        var report = self
        report.queues = Dictionary(
            uniqueKeysWithValues: ranked.prefix(Self.maxPublishedQueues).map { ($0.key, $0.value) }
        )
        return report
    }
}

/// Another node's latest report.
struct PeerReport: Sendable {
    static let maxRunningAge = Duration.seconds(5)

    let outbox: String
    /// By Redis's clock.
    var age: Duration
    var content: NodeReport
    /// Whether the node is running again with another outbox, so that the events of this one are gone.
    var isReplaced = false

    var isRunning: Bool { age < Self.maxRunningAge }

    /// Whether the outbox was read, since a node that cannot read it publishes under its own name instead.
    var hasOutbox: Bool { outbox != content.node.rawValue }

    /// A stopped node is remembered for as long as its losses are an alarm, or its events may still be waiting.
    func isObsolete(given queues: [Subscriber.ID: SharedQueue.Snapshot.Queue], at now: Date) -> Bool {
        if let lostAt = content.lostAt {
            return now > lostAt + InboxOverview.lossAlarmDuration.inSeconds
        }
        let hasEventsInRedis = content.queues.contains { subscriber, report in
            guard let queue = queues[subscriber] else { return false }
            return report.heldCount > 0 && queue.oldest <= content.updatedAt
        }
        let hasEvents = content.unqueuedCount > 0 || hasEventsInRedis
        return age > (hasEvents ? StoredEvent.maxAge : InboxOverview.lossAlarmDuration)
    }

    /// The report after Redis has lost these queues, so that only the node's disk has its events.
    func afterLosing(_ queues: [Subscriber.ID: SharedQueue.Snapshot.Queue]) -> PeerReport {
        var peer = self
        for (subscriber, queue) in content.queues {
            let lostCount = queues[subscriber]?.count ?? 0
            peer.content.queues[subscriber]?.unqueuedCount = min(queue.unqueuedCount + lostCount, queue.heldCount)
        }
        return peer
    }
}
