package import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore

/// What an operator sees of the callbacks at one node.
package struct InboxOverview: Sendable {
    /// How one subscriber is doing, in the whole cluster.
    package struct Queue: Equatable, Sendable {
        /// The events in Redis, plus those that each node holds beyond them.
        package var backlog = 0
        /// When the first of them was received.
        package var oldest: Date?
        package var lostCount = 0
        package var lastLostAt: Date?
        var isFull = false
        var deliveries = DeliveryHistory()

        package var lastFailure: DatedFailure? { deliveries.lastFailure }
    }

    /// How much of a size limit is in use.
    package struct Usage: Equatable, Sendable {
        package var bytes = 0
        package var maxBytes = 0
    }

    /// This node's outbox.
    package var disk = Usage()
    /// Nil on a single node, and while Redis is unavailable.
    package var redis: Usage?
    /// Why this node's outbox fails.
    package var diskError: StoreError?
    /// Why Redis cannot be read, in which case the figures cover only this node.
    package var redisError: StoreError?
    /// Nothing is known about a subscriber that is not listed.
    package private(set) var queues: [Subscriber.ID: Queue] = [:]
    /// How many of the cluster's events wait on a node's disk because Redis does not have them.
    package private(set) var unqueuedCount = 0

    /// When this node last found its outbox damaged or replaced.
    var damagedAt: Date?
    var peers: [PeerReport] = []
    /// Whether this node has read reports for long enough to have one from every node that publishes them.
    var knowsAllPeers = false

    init() {}

    /// - Parameter redis: Nil on a single node, and while Redis is unavailable.
    init(own: NodeReport, peers: [PeerReport] = [], redis: SharedQueue.Snapshot?) {
        self.peers = peers
        for (subscriber, queue) in redis?.queues ?? [:] {
            queues[subscriber] = Queue(backlog: queue.count, oldest: queue.oldest)
        }
        for report in [own] + peers.filter({ !$0.isReplaced }).map(\.content) {
            for (subscriber, queue) in report.queues {
                let diskOnly = redis == nil ? queue.heldCount : queue.unqueuedCount
                queues[subscriber, default: Queue()].add(queue, diskOnly: diskOnly)
                unqueuedCount += diskOnly
            }
        }
    }

    /// Whether another node publishes no reports, and so cannot be delivering from Redis.
    func isSilent(_ node: NodeName) -> Bool {
        let reports = peers.filter { $0.content.node == node }
        return reports.isEmpty ? knowsAllPeers : !reports.contains(where: \.isRunning)
    }

    package func queue(of subscriber: Subscriber.ID) -> Queue {
        queues[subscriber] ?? Queue()
    }

    /// The subscribers for which events wait, whether or not they still exist.
    package var subscribersWithBacklog: Set<Subscriber.ID> { Set(queues.filter { $0.value.backlog > 0 }.keys) }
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
        deliveries.merge(report.deliveries)
    }
}
