import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization
import Threads

/// Keeps each event on this node's disk until its subscriber has it, and shares it through Redis where possible.
///
/// This is a transactional outbox. A row is offered to Redis, and the reply decides what happens to it:
///
/// - Redis has a receipt: the row is deleted.
/// - Redis has queued the event: the row stays, and `Relay` checks on it until one of the other cases applies.
/// - Redis is full, fails or is not configured: this node delivers the event itself, or offers it again later.
///
/// So an event survives any loss in Redis, at the price of a duplicate if its receipt is lost.
final class EventStore: Sendable {
    private struct State {
        /// The events that this node is delivering.
        var claims: Set<StoredEvent.Key> = []
        var diskError: StoreError?
        var isRedisReachable = true
    }

    /// WeChat waits five seconds, and the disk and the replying subscriber need their share.
    private static let redisTimeout = Duration.milliseconds(500)

    let outbox: Outbox
    /// Nil on a single node.
    let shared: SharedQueue?
    private let keyring: Keyring
    private let directory: CurrentDirectory
    private let additions: Batcher<(arrival: Arrival, isOffered: Bool), Result<Outbox.Addition, StoreError>>
    private let diskChanges: Batcher<[Outbox.Change], Void>
    private let redisSettlements: Batcher<[Settlement], Void>
    private let state = Mutex(State())

    init(outbox: Outbox, shared: SharedQueue?, keyring: Keyring, directory: CurrentDirectory) {
        self.outbox = outbox
        self.shared = shared
        self.keyring = keyring
        self.directory = directory
        additions = Batcher { batch in
            do throws(StoreError) {
                return try await outbox.add(batch).map { .success($0) }
            } catch {
                return batch.map { _ in .failure(error) }
            }
        }
        // If either of these fails, the rows come due again by themselves. That can repeat an event, but not lose one.
        diskChanges = Batcher { batch in
            try? await outbox.apply(Array(batch.joined()))
            return batch.map { _ in }
        }
        redisSettlements = Batcher { batch in
            try? await shared?.settle(Array(batch.joined()))
            return batch.map { _ in }
        }
    }

    /// Why the last write of new events failed; nil if it succeeded.
    var diskError: StoreError? { state.withLock { $0.diskError } }

    /// Updates `diskError` with a write that adds nothing.
    func testDisk() async {
        do {
            _ = try await outbox.add([])
            state.withLock { $0.diskError = nil }
        } catch {
            state.withLock { $0.diskError = error }
        }
    }

    /// While Redis is known to be unreachable, neither pushes nor deliveries wait for it.
    func setRedisReachable(_ isReachable: Bool) {
        state.withLock { $0.isRedisReachable = isReachable }
    }

    var reachableQueue: SharedQueue? { state.withLock { $0.isRedisReachable } ? shared : nil }

    /// Nil while there is no point in offering events.
    var acceptingQueue: SharedQueue? { shared?.budget.isSuspended == true ? nil : reachableQueue }

    /// Encrypts all rows with the current secret, so that the older ones can be removed from the configuration.
    func reencryptOutbox() async {
        guard keyring.secondary != nil else { return }
        var position: Int? = 0
        while let start = position, !Task.isCancelled {
            position = try? await outbox.rewrite(after: start, with: keyring.reencrypted)
        }
    }

    // MARK: Pushes

    /// Syncs a push to disk and offers it to Redis, or returns nil if the disk fails.
    ///
    /// After `claimed`, deliver the event to the replier and call `settle`.
    func store(_ arrival: Arrival) async -> Arrival.Outcome? {
        var queue = acceptingQueue
        // This comes before the disk, or a crash in between could leave a forged event there.
        if let signature = arrival.signature {
            do {
                let isUnused = try await queue?.use(signature, before: .now + Self.redisTimeout)
                if isUnused == false { return .reusedSignature }
            } catch {
                queue = nil
            }
        }

        let addition = await additions.submit((arrival, isOffered: queue != nil))
        switch addition {
        case .success(.added(let newOnDisk)):
            state.withLock { $0.diskError = nil }
            return await share(newOnDisk, of: arrival, through: queue)
        case .success(.reusedSignature):
            return .reusedSignature
        case .failure(let error):
            state.withLock { $0.diskError = error }
            return nil
        }
    }

    private func share(
        _ newOnDisk: [StoredEvent],
        of arrival: Arrival,
        through queue: SharedQueue?
    ) async -> Arrival.Outcome {
        let needsQueue = !arrival.events.isEmpty
        if needsQueue, newOnDisk.isEmpty { return .duplicate }

        var newEverywhere = newOnDisk
        // A push that no subscriber queues is offered too, for the list of recent events.
        if let queue {
            newEverywhere = await offerFirstTime(newOnDisk, of: arrival, to: queue)
        }
        if needsQueue, newEverywhere.isEmpty { return .duplicate }

        let claimed = register(newEverywhere.filter { $0.subscriber == arrival.replier })
        return claimed.isEmpty ? .stored : .claimed
    }

    /// Returns the events that Redis did not know from another node.
    ///
    /// Their rows are already marked as offered.
    private func offerFirstTime(
        _ events: [StoredEvent],
        of arrival: Arrival,
        to queue: SharedQueue
    ) async -> [StoredEvent] {
        let deadline = ContinuousClock.now + Self.redisTimeout
        let reply = try? await queue.offer(
            events,
            replier: arrival.replier,
            note: arrival.note,
            subscriberCount: subscriberCount,
            before: deadline
        )
        let statuses = zip(events, reply ?? events.map { _ in .missing })

        var changes: [Outbox.Change] = []
        for (event, status) in statuses where status == .missing {
            changes.append(.markNotOffered(event.key))
            if event.subscriber == arrival.replier {
                changes.append(.settle(.postponed(event.key, by: Claim.nodeDuration)))
            }
        }
        await apply(changes)
        return statuses.filter { $1 == .added || $1 == .missing }.map(\.0)
    }

    // MARK: Deliveries

    /// Offers claimed rows to Redis, records the reply, and returns those that Redis has not taken, still claimed.
    func offerReturningRejected(_ events: [StoredEvent]) async -> [StoredEvent] {
        guard !events.isEmpty, let queue = acceptingQueue else { return events }
        let reply = try? await queue.offer(events.map(keyring.reencrypted), subscriberCount: subscriberCount)
        guard let statuses = reply else { return events }

        var changes: [Outbox.Change] = []
        var rejected: [StoredEvent] = []
        for (event, status) in zip(events, statuses) {
            let backoff = StoredEvent.backoff(receivedAt: event.receivedAt, now: .now)
            switch status {
            case .done: changes.append(.settle(.delivered(event.key)))
            case .queued, .added: changes.append(.markOffered(event.key, checkAfter: backoff))
            case .missing: rejected.append(event)
            }
        }
        await apply(changes)
        return rejected
    }

    /// Notes that this node is delivering these claimed events, and returns those that it was not delivering already.
    func register(_ events: [StoredEvent]) -> [StoredEvent] {
        state.withLock { state in
            events.filter { state.claims.insert($0.key).inserted }
        }
    }

    /// Extends the claims on all registered events, which has to be done every second.
    func renewClaims() async {
        let claims = state.withLock { $0.claims }
        guard !claims.isEmpty else { return }
        await record(claims.map { .postponed($0, by: Claim.nodeDuration) })
    }

    /// Ends the claim on a registered event, and schedules a retry unless it was delivered.
    func settle(_ event: StoredEvent, isDelivered: Bool) async {
        let delay = StoredEvent.backoff(receivedAt: event.receivedAt, now: .now)
        await record([isDelivered ? .delivered(event.key) : .postponed(event.key, by: delay)])
        state.withLock { _ = $0.claims.remove(event.key) }
    }

    /// Writes to the disk and to Redis, wherever the events were claimed: both may have a copy.
    private func record(_ settlements: [Settlement]) async {
        async let onDisk: Void = apply(settlements.map(Outbox.Change.settle))
        if reachableQueue != nil {
            await redisSettlements.submit(settlements)
        }
        await onDisk
    }

    private func apply(_ changes: [Outbox.Change]) async {
        guard !changes.isEmpty else { return }
        await diskChanges.submit(changes)
    }

    private var subscriberCount: Int { directory.value.subscribers.count }

    // MARK: Pull subscribers

    /// Claims events for a client.
    ///
    /// In a cluster they come only from Redis, because it may acknowledge at any node.
    func claimForClient(_ claim: Claim, from subscriber: Subscriber.ID) async throws(StoreError) -> [StoredEvent] {
        guard let shared else { return try await outbox.claim(claim, from: subscriber) }
        return try await shared.claim(claim, from: subscriber)
    }

    func acknowledge(_ ids: [String], for subscriber: Subscriber.ID) async throws(StoreError) {
        guard let shared else {
            let keys = ids.map { StoredEvent.Key(subscriber: subscriber, id: $0) }
            return try await outbox.apply(keys.map { .settle(.delivered($0)) })
        }
        try await shared.acknowledge(ids, for: subscriber)
    }
}
