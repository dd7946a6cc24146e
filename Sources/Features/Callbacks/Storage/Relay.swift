import FoundationEssentials
import KeeperConfiguration
import Synchronization

/// Reconciles the outbox with Redis: it checks on the offered rows, and offers the others.
///
/// This is the only recovery path. It serves after a flush, a restart, a failover, an eviction, a restored backup,
/// a new secret, and when a single node joins a cluster.
final class Relay: Sendable {
    private static let checkBatchSize = 500
    private static let offerBatchSize = 100
    /// How long a queue that has rejected events is left alone, so that a large backlog does not become a large load.
    private static let fullQueueBackoff = Duration.seconds(3)

    private let store: EventStore
    private let directory: CurrentDirectory
    private let rejectedAt = Mutex<[Subscriber.ID: ContinuousClock.Instant]>([:])

    init(store: EventStore, directory: CurrentDirectory) {
        self.store = store
        self.directory = directory
    }

    /// The subscribers whose queue did not take the last offer.
    var fullQueues: Set<Subscriber.ID> { Set(rejectedAt.withLock { $0.keys }) }

    /// Handles every row that is due.
    /// - Parameter unreadable: The subscribers with an entry that does not decrypt. Their events are sent again.
    func reconcile(unreadable: Set<Subscriber.ID>) async {
        while !Task.isCancelled, await checkBatch(unreadable: unreadable) {}

        guard store.acceptingQueue != nil, let due = try? await store.outbox.subscribersWithDueEvents() else {
            return rejectedAt.withLock { $0 = [:] }
        }
        for subscriber in due.union(fullQueues) where !isPaused(subscriber) {
            let hasTakenAll = await offerDueRows(of: subscriber)
            rejectedAt.withLock { $0[subscriber] = hasTakenAll ? nil : .now }
        }
    }

    /// Returns whether more rows may be due.
    private func checkBatch(unreadable: Set<Subscriber.ID>) async -> Bool {
        guard let rows = try? await store.outbox.dueChecks(limit: Self.checkBatchSize), !rows.isEmpty else {
            return false
        }
        let keys = rows.map(\.key)
        // A removed subscriber's events would take room from the others. Each node withdraws only its own, so one whose
        // configuration lags behind cannot empty the queue of a new subscriber.
        try? await store.reachableQueue?.withdraw(keys.filter { directory.value.subscriber($0.subscriber) == nil })
        let reply = try? await store.reachableQueue?.statuses(of: keys)

        let changes = zip(rows, reply ?? rows.map { _ in .missing }).map { row, status -> Outbox.Change in
            if status == .done { return .settle(.delivered(row.key)) }
            if status == .missing || unreadable.contains(row.key.subscriber) { return .markNotOffered(row.key) }
            return .markOffered(row.key, checkAfter: StoredEvent.backoff(receivedAt: row.receivedAt, now: .now))
        }
        guard (try? await store.outbox.apply(changes)) != nil else { return false }
        return rows.count == Self.checkBatchSize
    }

    /// Returns false as soon as Redis does not take an event.
    private func offerDueRows(of subscriber: Subscriber.ID) async -> Bool {
        // The backlog of a removed subscriber would only take room from the others.
        guard directory.value.subscriber(subscriber) != nil else { return true }

        let claim = Claim(limit: Self.offerBatchSize, first: .retries)
        while !Task.isCancelled, let events = try? await store.outbox.claim(claim, from: subscriber), !events.isEmpty {
            let rejected = await store.offerReturningRejected(events)
            if !rejected.isEmpty {
                try? await store.outbox.apply(rejected.map { .settle(.postponed($0.key, by: .zero)) })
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
