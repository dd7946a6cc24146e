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
    private struct State {
        var schedule = CheckSchedule()
        /// The queues that rejected the last offer, each with the length of the message that did not fit.
        var fullQueues: [Subscriber.ID: Int] = [:]
        var nextRoomCheck = ContinuousClock.now
    }

    private static let checkBatchSize = 500
    private static let offerBatchSize = 100
    /// How often to ask whether the full queues have room, so that a large backlog does not overload Redis.
    private static let roomCheckPeriod = Duration.seconds(3)
    private static let lockTimeout = Duration.seconds(3)

    private let store: EventStore
    private let directory: CurrentDirectory
    private let state = Mutex(State())
    private let lock = ConcurrencyLimiter(limit: 1)

    init(store: EventStore, directory: CurrentDirectory) {
        self.store = store
        self.directory = directory
    }

    /// The subscribers whose queues rejected the last offer.
    var fullQueues: Set<Subscriber.ID> { Set(state.withLock { $0.fullQueues.keys }) }

    /// Checks all offered rows of these subscribers in the next round.
    func checkSoon(_ subscribers: some Sequence<Subscriber.ID>) {
        state.withLock { $0.schedule.request(subscribers) }
    }

    /// Runs one round of checks and offers.
    ///
    /// Call this every second.
    /// - Parameter unreadable: The subscribers with an entry that cannot be decrypted. Their events are sent again.
    func reconcile(unreadable: Set<Subscriber.ID>) async {
        let round = state.withLock { $0.schedule.next() }
        // A row that is offered again counts as recent, so this would otherwise repeat in every round.
        let unreadable = round.maxAge == nil ? unreadable : []
        let positions = (try? await store.inbox.offeredPositions(in: round)) ?? []
        for start in stride(from: 0, to: positions.count, by: Self.checkBatchSize) where !Task.isCancelled {
            let batch = Array(positions[start...].prefix(Self.checkBatchSize))
            guard await withLock({ await check(rowsAt: batch, unreadable: unreadable) }) == true else { break }
        }
        await offerDueRows()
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

    /// Returns false if the disk fails.
    private func check(rowsAt positions: [Int], unreadable: Set<Subscriber.ID>) async -> Bool {
        guard let keys = try? await store.inbox.offeredKeys(at: positions) else { return false }
        // Withdraw events for removed subscribers to free up space. Each node withdraws only its own events, so a node
        // with an outdated configuration cannot empty a new subscriber's queue.
        let removed = Set(keys.map(\.subscriber)).filter { directory.value.subscriber($0) == nil }
        try? await store.reachableQueue?.withdraw(keys.filter { removed.contains($0.subscriber) })
        let reply = try? await store.reachableQueue?.statuses(of: keys)

        let changes = zip(keys, reply ?? keys.map { _ in .missing }).compactMap { key, status -> Inbox.Change? in
            if status == .done { return .settle(.delivered(key)) }
            if status == .missing || unreadable.contains(key.subscriber) { return .markNotOffered(key) }
            return nil
        }
        // Offering an event that Redis still has needs no room.
        state.withLock { state in
            for case .markNotOffered(let key) in changes {
                state.fullQueues[key.subscriber] = nil
            }
        }
        return (try? await store.inbox.apply(changes)) != nil
    }

    private func offerDueRows() async {
        guard let queue = store.acceptingQueue, let due = try? await store.inbox.dueQueues() else {
            return state.withLock { $0.fullQueues = [:] }
        }
        // Skip removed subscribers, whose events would only waste space in Redis.
        let waiting = due.all.filter { directory.value.subscriber($0) != nil }
        let full = state.withLock { state in
            state.fullQueues = state.fullQueues.filter { waiting.contains($0.key) }
            return state.fullQueues
        }

        let withRoom = await queuesWithRoom(among: full, in: queue)
        for subscriber in waiting where full[subscriber] == nil || withRoom.contains(subscriber) {
            let rejected = await offerDueRows(of: subscriber)
            state.withLock { $0.fullQueues[subscriber] = rejected?.encryptedMessage.utf8.count }
        }
    }

    /// Asks Redis every few seconds, which is cheaper than an offer, because that claims its rows on the disk.
    private func queuesWithRoom(among full: [Subscriber.ID: Int], in queue: SharedQueue) async -> Set<Subscriber.ID> {
        guard !full.isEmpty, .now >= state.withLock({ $0.nextRoomCheck }) else { return [] }
        state.withLock { $0.nextRoomCheck = .now + Self.roomCheckPeriod }
        return (try? await queue.queuesWithRoom(for: full, subscriberCount: store.subscriberCount)) ?? []
    }

    /// Offers a subscriber's due rows until Redis rejects some, and returns the first of those.
    private func offerDueRows(of subscriber: Subscriber.ID) async -> StoredEvent? {
        let claim = Claim(limit: Self.offerBatchSize, first: .retries)
        while !Task.isCancelled, let events = try? await store.inbox.claim(claim, from: subscriber), !events.isEmpty {
            let rejected = await store.offerReturningRejected(events)
            if !rejected.isEmpty {
                try? await store.inbox.apply(rejected.map { .release($0.key) })
                return rejected.first
            }
        }
        return nil
    }
}
