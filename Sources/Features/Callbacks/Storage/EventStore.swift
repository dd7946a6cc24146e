import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization
import Threads

/// Keeps each event on this node's disk until it is delivered, and shares it through Redis where possible.
///
/// Each row in the inbox is offered to Redis, and the reply decides what happens to it:
///
/// - Redis has a receipt: the row is deleted.
/// - Redis has queued the event: the row stays, and `Relay` checks on it until one of the other cases applies.
/// - Redis is full, fails or is not configured: this node delivers the event itself, or offers it again later.
///
/// Events therefore survive data loss in Redis. If a receipt is lost, the event may be delivered twice.
final class EventStore: Sendable {
    private struct State {
        /// The events that this node is delivering.
        var claims: Set<StoredEvent.Key> = []
        var diskError: StoreError?
        var isRedisReachable = true
        var isInboxReencrypted = false
    }

    /// How long a push waits for Redis.
    ///
    /// This leaves most of WeChat's five-second timeout for the disk write and the subscriber's reply.
    private static let redisTimeout = Duration.milliseconds(500)

    let inbox: Inbox
    /// Nil on a single node.
    let shared: SharedQueue?
    private let keyring: Keyring
    private let directory: CurrentDirectory
    private let additions: Batcher<(arrival: Arrival, isOffered: Bool), Result<Inbox.Addition, StoreError>>
    private let diskChanges: Batcher<[Inbox.Change], Void>
    private let redisSettlements: Batcher<[Settlement], Void>
    private let state = Mutex(State())
    private let hasInbox: Atomic<Bool>

    init(inbox: Inbox, shared: SharedQueue?, keyring: Keyring, directory: CurrentDirectory) {
        self.inbox = inbox
        self.shared = shared
        self.keyring = keyring
        self.directory = directory
        hasInbox = Atomic(inbox.exists)
        additions = Batcher { batch in
            do throws(StoreError) {
                return try await inbox.add(batch).map { .success($0) }
            } catch {
                return batch.map { _ in .failure(error) }
            }
        }
        // After an error the rows become due again, so at worst an event is delivered twice. `InboxHealth` reports
        // the errors of both stores.
        diskChanges = Batcher { batch in
            try? await inbox.apply(Array(batch.joined()))
            return batch.map { _ in }
        }
        redisSettlements = Batcher { batch in
            try? await shared?.settle(Array(batch.joined()))
            return batch.map { _ in }
        }
    }

    /// Whether there is an inbox, or a reason to create one.
    var isInUse: Bool { hasInbox.load(ordering: .relaxed) }

    func markInUse() {
        hasInbox.store(true, ordering: .relaxed)
    }

    /// The last disk error, until a test write succeeds.
    var diskError: StoreError? { state.withLock { $0.diskError } }

    func setDiskError(_ error: StoreError?) {
        state.withLock { $0.diskError = error }
    }

    /// Performs a test write, updates `diskError`, and returns whether the write succeeded.
    ///
    /// A disk that has rejected a write must have room to spare, or the fault would flap while it is nearly full.
    func testDisk() async -> Bool {
        let previous = diskError
        do {
            try await inbox.testWrite(needsHeadroom: previous != nil && previous != .timedOut)
        } catch {
            setDiskError(error)
            return false
        }
        if previous != nil {
            setDiskError(nil)
        }
        return true
    }

    /// Records whether Redis is reachable, so that pushes and deliveries can skip it during an outage.
    func setRedisReachable(_ isReachable: Bool) {
        state.withLock { $0.isRedisReachable = isReachable }
    }

    var reachableQueue: SharedQueue? { state.withLock { $0.isRedisReachable } ? shared : nil }

    /// The shared queue, or nil if Redis is unreachable or the budget is suspended.
    var acceptingQueue: SharedQueue? { shared?.budget.isSuspended == true ? nil : reachableQueue }

    /// Re-encrypts all rows with the current secret, so that old secrets can be removed from the configuration.
    ///
    /// New rows use the current secret anyway, so this does nothing once it has succeeded.
    func reencryptInbox() async throws(StoreError) {
        guard keyring.secondary != nil, !state.withLock({ $0.isInboxReencrypted }) else { return }
        try await inbox.reencrypt(with: keyring)
        state.withLock { $0.isInboxReencrypted = true }
    }

    // MARK: Pushes

    /// Syncs a push to disk and offers it to Redis, or returns nil if the disk fails.
    ///
    /// If the result is `claimed`, deliver the event to the replier and call `settle`.
    func store(_ arrival: Arrival) async -> Arrival.Outcome? {
        var queue = acceptingQueue
        // Check the signature before writing to disk. Otherwise a crash could leave a forged event in the inbox.
        if let signature = arrival.signature {
            do {
                let isUnused = try await queue?.use(signature, before: .now + Self.redisTimeout)
                if isUnused == false { return .reusedSignature }
            } catch {
                queue = nil
            }
        }

        if arrival.events.contains(where: \.subscriber.isWaitingRoom) {
            queue = nil
        }

        let addition = await additions.submit((arrival, isOffered: queue != nil))
        switch addition {
        case .success(.added(let newOnDisk)):
            return await share(newOnDisk, of: arrival, through: queue)
        case .success(.reusedSignature):
            return .reusedSignature
        case .failure(let error):
            setDiskError(error)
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
        // Offering a push also adds it to the list of recent events, so do this even if no subscriber queues it.
        if let queue {
            newEverywhere = await offerFirstTime(newOnDisk, of: arrival, to: queue)
        }
        if needsQueue, newEverywhere.isEmpty { return .duplicate }

        let claimed = register(newEverywhere.filter { $0.subscriber == arrival.replier })
        return claimed.isEmpty ? .stored : .claimed
    }

    /// Offers new events to Redis, and returns the ones that no other node has already received.
    ///
    /// Their rows must already be marked as offered.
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

        var changes: [Inbox.Change] = []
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

    /// Claims events for this node to deliver, or none if the source fails.
    ///
    /// Call `settle` for each of them.
    func claimForDelivery(_ claim: Claim, from subscriber: Subscriber.ID, in source: Lane.Source) async -> [StoredEvent]
    {
        switch source {
        case .redis:
            let events = try? await shared?.claim(claim, from: subscriber)
            return register(events ?? [])
        case .disk:
            let events = try? await inbox.claim(claim, from: subscriber)
            // Offer the events to Redis first. It may have room by now, or a receipt from another node.
            return register(await offerReturningRejected(events ?? []))
        }
    }

    /// Offers claimed rows to Redis and records the result.
    ///
    /// - Returns: The events that Redis did not accept. They remain claimed.
    func offerReturningRejected(_ events: [StoredEvent]) async -> [StoredEvent] {
        guard !events.isEmpty, let queue = acceptingQueue else { return events }
        let reply = try? await queue.offer(events.map(keyring.reencrypted), subscriberCount: subscriberCount)
        guard let statuses = reply else { return events }

        var changes: [Inbox.Change] = []
        var rejected: [StoredEvent] = []
        for (event, status) in zip(events, statuses) {
            switch status {
            case .done: changes.append(.settle(.delivered(event.key)))
            case .queued, .added: changes.append(.markOffered(event.key))
            case .missing: rejected.append(event)
            }
        }
        await apply(changes)
        return rejected
    }

    /// Marks claimed events as in flight on this node, and returns the ones that were not already in flight.
    private func register(_ events: [StoredEvent]) -> [StoredEvent] {
        state.withLock { state in
            events.filter { state.claims.insert($0.key).inserted }
        }
    }

    /// Extends the claims on all registered events.
    ///
    /// Call this every second.
    func renewClaims() async {
        let claims = state.withLock { $0.claims }
        guard !claims.isEmpty else { return }
        await record(claims.map { .postponed($0, by: Claim.nodeDuration) })
    }

    /// Records the result of an attempt, and releases the claim on its event.
    func settle(_ settlement: Settlement) async {
        await record([settlement])
        state.withLock { _ = $0.claims.remove(settlement.key) }
    }

    /// Writes settlements to both the disk and Redis, because either may hold a copy of the event.
    private func record(_ settlements: [Settlement]) async {
        async let onDisk: Void = apply(settlements.map(Inbox.Change.settle))
        if reachableQueue != nil {
            await redisSettlements.submit(settlements)
        }
        await onDisk
    }

    private func apply(_ changes: [Inbox.Change]) async {
        guard !changes.isEmpty else { return }
        await diskChanges.submit(changes)
    }

    /// How many subscribers share the budget in Redis.
    var subscriberCount: Int { directory.value.subscribers.count }

    // MARK: Pull subscribers

    /// Claims events for a pull subscriber.
    ///
    /// In a cluster, events are claimed only from Redis, because the client may acknowledge them on any node.
    func claimForClient(_ claim: Claim, from subscriber: Subscriber.ID) async throws(StoreError) -> [StoredEvent] {
        guard let shared else { return try await inbox.claim(claim, from: subscriber) }
        return try await shared.claim(claim, from: subscriber)
    }

    func acknowledge(_ ids: [String], for subscriber: Subscriber.ID) async throws(StoreError) {
        guard let shared else {
            let keys = ids.map { StoredEvent.Key(subscriber: subscriber, id: $0) }
            return try await inbox.apply(keys.map { .settle(.delivered($0)) })
        }
        try await shared.acknowledge(ids, for: subscriber)
    }
}
