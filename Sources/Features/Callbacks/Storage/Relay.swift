import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Synchronization
import Threads

/// Reconciles the inbox with Redis by checking offered rows and offering the rest.
///
/// This is the only recovery path. It handles a flush, a restart, a failover, an eviction, a restored backup, and
/// a single node joining a cluster.
final class Relay: Sendable {
    private static let checkBatchSize = 500
    private static let offerBatchSize = 100
    /// How long to back off after a queue rejects events, so that a large backlog does not overload Redis.
    private static let fullQueueBackoff = Duration.seconds(3)
    private static let lockTimeout = Duration.seconds(3)

    private let store: EventStore
    private let directory: CurrentDirectory
    private let rejectedAt = Mutex<[Subscriber.ID: ContinuousClock.Instant]>([:])
    private let lock = ConcurrencyLimiter(limit: 1)

    init(store: EventStore, directory: CurrentDirectory) {
        self.store = store
        self.directory = directory
    }

    /// The subscribers whose queues rejected the last offer.
    var fullQueues: Set<Subscriber.ID> { Set(rejectedAt.withLock { $0.keys }) }

    /// Handles every row that is due.
    /// - Parameter unreadable: The subscribers with an entry that cannot be decrypted. Their events are sent again.
    func reconcile(unreadable: Set<Subscriber.ID>) async {
        while !Task.isCancelled, await withLock({ await checkBatch(unreadable: unreadable) }) == true {}

        guard store.acceptingQueue != nil, let due = try? await store.inbox.subscribersWithDueEvents() else {
            return rejectedAt.withLock { $0 = [:] }
        }
        for subscriber in due.union(fullQueues) where !isPaused(subscriber) {
            let hasTakenAll = await offerDueRows(of: subscriber)
            rejectedAt.withLock { $0[subscriber] = hasTakenAll ? nil : .now }
        }
    }

    /// Like `Inbox.discard`, but never during a check or another discard, which would falsify the count.
    ///
    /// Returns nil if it fails.
    func discard(_ subscriber: Subscriber.ID) async -> Int? {
        guard store.isInUse else { return 0 }
        return try? await withLock { try await store.inbox.discard(subscriber) }
    }

    /// Returns nil if the lock does not become free in time.
    private func withLock<Value, Failure>(_ body: () async throws(Failure) -> Value) async throws(Failure) -> Value? {
        try await lock.run(for: "inbox", before: .now + Self.lockTimeout, operation: body)
    }

    /// Returns whether more rows may be due.
    private func checkBatch(unreadable: Set<Subscriber.ID>) async -> Bool {
        guard let rows = try? await store.inbox.dueChecks(limit: Self.checkBatchSize), !rows.isEmpty else {
            return false
        }
        let keys = rows.map(\.key)
        // Withdraw events for removed subscribers to free up space. Each node withdraws only its own events, so a node
        // with an outdated configuration cannot empty a new subscriber's queue.
        try? await store.reachableQueue?.withdraw(keys.filter { directory.value.subscriber($0.subscriber) == nil })
        let reply = try? await store.reachableQueue?.statuses(of: keys)

        let changes = zip(rows, reply ?? rows.map { _ in .missing }).map { row, status -> Inbox.Change in
            if status == .done { return .settle(.delivered(row.key)) }
            if status == .missing || unreadable.contains(row.key.subscriber) { return .markNotOffered(row.key) }
            return .markOffered(row.key, checkAfter: StoredEvent.backoff(receivedAt: row.receivedAt, now: .now))
        }
        guard (try? await store.inbox.apply(changes)) != nil else { return false }
        return rows.count == Self.checkBatchSize
    }

    /// Offers a subscriber's due rows, and returns false as soon as Redis rejects one.
    private func offerDueRows(of subscriber: Subscriber.ID) async -> Bool {
        // Skip removed subscribers, whose events would only waste space in Redis.
        guard directory.value.subscriber(subscriber) != nil else { return true }

        let claim = Claim(limit: Self.offerBatchSize, first: .retries)
        while !Task.isCancelled, let events = try? await store.inbox.claim(claim, from: subscriber), !events.isEmpty {
            let rejected = await store.offerReturningRejected(events)
            if !rejected.isEmpty {
                try? await store.inbox.apply(rejected.map { .settle(.postponed($0.key, by: .zero)) })
                return false
            }
        }
        return true
    }

    private func isPaused(_ subscriber: Subscriber.ID) -> Bool {
        guard let time = rejectedAt.withLock({ $0[subscriber] }) else { return false }
        return .now < time + Self.fullQueueBackoff
    }
}
