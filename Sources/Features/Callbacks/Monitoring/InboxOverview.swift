import Basics
package import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore

/// The state of callback delivery, as seen from one node.
package struct InboxOverview: Sendable {
    /// One subscriber's cluster-wide delivery status.
    package struct Queue: Equatable, Sendable {
        /// The number of events in Redis, plus any that exist only on a node's disk.
        package var backlog = 0
        /// When the oldest waiting event was received.
        package var oldest: Date?
        package var lostCount = 0
        package var lastLostAt: Date?
        var isFull = false
        /// The part of the backlog that only a stopped node has.
        var strandedCount = 0
        package internal(set) var lastFailure: DatedFailure?
    }

    /// How much of a size limit is in use.
    package struct Usage: Equatable, Sendable {
        package var bytes = 0
        package var maxBytes = 0
    }

    /// This node's inbox.
    package var disk = Usage()
    /// Nil on a single node, and while Redis is unavailable.
    package var redis: Usage?
    /// The current inbox error, if any.
    package var diskError: StoreError?
    /// The error from reading Redis, if any.
    ///
    /// When this is set, the figures cover only this node.
    package var redisError: StoreError?
    /// The status of each subscriber that we have data for.
    package private(set) var queues: [Subscriber.ID: Queue] = [:]
    /// The number of events across the cluster that are on disk but not in Redis.
    package private(set) var unqueuedCount = 0

    /// The subscribers with events on any disk or in Redis.
    ///
    /// Unlike `backlog`, this does not miss a removed subscriber's events while they are being withdrawn from Redis.
    private(set) var subscribersWithEvents: Set<Subscriber.ID> = []
    /// When this node last found its inbox damaged or replaced.
    var damagedAt: Date?
    /// The reports of the other running nodes.
    var peers: [InboxReport] = []
    /// The last reports of the inboxes that their nodes have abandoned.
    private(set) var replaced: [InboxReport] = []
    /// Whether this node has been reading reports long enough to have seen every active peer.
    var knowsAllPeers = false

    init() {}

    /// Combines the nodes' reports with the state of the Redis queues.
    ///
    /// - Parameters:
    ///   - records: They stand in for the inboxes that no running node reports.
    ///   - redis: Nil on a single node or if Redis is unavailable.
    init(own: InboxReport, peers: [InboxReport] = [], records: [InboxRecords.Record] = [], redis: SharedQueue.Snapshot?)
    {
        let running = [own] + peers
        let absent = records.filter { !running.contains(where: $0.report.isOfSameInbox) }
        let stopped = absent.filter { !$0.isReplaced }.map(\.report)
        self.peers = peers
        replaced = absent.filter(\.isReplaced).map(\.report)

        for (subscriber, queue) in redis?.queues ?? [:] {
            queues[subscriber] = Queue(backlog: queue.count, oldest: queue.oldest)
        }
        for (subscriber, queue) in (running + stopped).flatMap(\.queues) {
            let diskOnly = redis == nil ? queue.heldCount : queue.unqueuedCount
            queues[subscriber, default: Queue()].add(queue, diskOnly: diskOnly)
            unqueuedCount += diskOnly
        }
        for (subscriber, queue) in stopped.flatMap(\.queues) {
            queues[subscriber]?.strandedCount += queue.unqueuedCount
        }
        let held = running.flatMap(\.queues).filter { $0.value.heldCount > 0 }.map(\.key)
        subscribersWithEvents = Set(queues.filter { $0.value.backlog > 0 }.keys).union(held)
    }

    /// Returns the peers for `DeliveryDuty.candidates`.
    ///
    /// Being up is not enough. A node that publishes no report has no subscribers.
    func deliveringPeers(leader: NodeName?, upNodes: Set<NodeName>) -> [NodeName: Set<Subscriber.ID>] {
        var candidates: [NodeName: Set<Subscriber.ID>] = [:]
        if let leader, !knowsAllPeers {
            candidates[leader] = []
        }
        for peer in peers where upNodes.contains(peer.node) && peer.canUseQueues {
            candidates[peer.node] = peer.unreachable
        }
        return candidates
    }

    package func queue(of subscriber: Subscriber.ID) -> Queue {
        queues[subscriber] ?? Queue()
    }

    /// The queues that a client may see, including those of removed subscribers.
    func queues(in scope: Scope) -> [Subscriber.ID: Queue] {
        queues.filter { scope.includes($0.key, waitingSince: $0.value.oldest?.unixMilliseconds) }
    }
}

extension InboxOverview.Queue {
    fileprivate mutating func add(_ report: QueueReport, diskOnly count: Int) {
        if count > 0 {
            backlog += count
            oldest = [oldest, report.oldest].compactMap(\.self).min()
            isFull = isFull || report.isFull
        }
        lostCount += report.lostCount
        lastLostAt = [lastLostAt, report.lastLostAt].compactMap(\.self).max()
        lastFailure = [lastFailure, report.lastFailure].compactMap(\.self).max { $0.at < $1.at }
    }
}
