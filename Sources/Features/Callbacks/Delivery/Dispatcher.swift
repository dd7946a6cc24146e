import FoundationEssentials
import HTTPServer
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization
import Threads

/// Delivers due events to the subscribers that have a URL, with one `Lane` per subscriber.
///
/// Every node delivers its own rows that Redis has not accepted. `DeliveryDuty` decides which node delivers from Redis.
final class Dispatcher: Sendable {
    private struct State {
        /// The subscribers with due events, as of the last poll or claim.
        var due: [Lane.Source: DueQueues] = [:]
        var runningLanes: Set<Subscriber.ID> = []
        /// Keeps each idle lane, so that it resumes with the same window size.
        var idleLanes: [Subscriber.ID: Lane] = [:]
        var breakers: [Subscriber.ID: CircuitBreaker] = [:]
        /// See `SharedQueue.poll`.
        var lastRetry = 0
        var isStopping = false

        func allowance(for id: Subscriber.ID) -> CircuitBreaker.Allowance {
            breakers[id]?.allowance(at: .now) ?? .all
        }

        /// Whether a source has due events that the subscriber's breaker allows.
        func hasWork(for id: Subscriber.ID, in source: Lane.Source) -> Bool {
            switch allowance(for: id) {
            case .all, .probe: due[source]?.all.contains(id) == true
            case .newEvents: due[source]?.withNewEvents.contains(id) == true
            case .nothing: false
            }
        }

        /// The subscribers whose lanes should start, beginning with the one that has waited longest.
        func idleLanesWithWork(among ids: [Subscriber.ID], in source: Lane.Source) -> [Subscriber.ID] {
            let ready = ids.filter { !runningLanes.contains($0) && hasWork(for: $0, in: source) }
            let waits = ready.map { (id: $0, since: idleLanes[$0]?.lastClaim ?? .distantPast) }
            return waits.sorted { $0.since < $1.since }.map(\.id)
        }
    }

    /// The push subscribers that had work in one source, and what that was derived from.
    ///
    /// Pull subscribers and those that are down can stay due for days, so most polls only look at this list.
    private struct Shortlist {
        /// Well below a second, so that every one of the slow polls finds the probes that have come due.
        static let maxAge = Duration.milliseconds(500)

        var due = DueQueues()
        var directory: Directory
        var pushed: [Subscriber.ID] = []
        var withWork: [Subscriber.ID] = []
        var expiry = ContinuousClock.now
    }

    private enum Step {
        case tick
        case finished(StoredEvent, DeliveryFailure?)
        case settled
    }

    private let store: EventStore
    private let report: OwnReport
    private let directory: CurrentDirectory
    private let keyring: Keyring
    private let sender: PushSender
    private let slots: DeliverySlots
    private let diskPoller = Poller()
    private let redisPoller = Poller()
    private let state = Mutex(State())

    /// Creates a dispatcher that has at most `maxRequests` deliveries in flight.
    init(
        store: EventStore,
        report: OwnReport,
        directory: CurrentDirectory,
        keyring: Keyring,
        sender: PushSender,
        maxRequests: Int
    ) {
        self.store = store
        self.report = report
        self.directory = directory
        self.keyring = keyring
        self.sender = sender
        slots = DeliverySlots(total: maxRequests)
    }

    /// Whether the subscriber had due events at the last poll.
    func hasDueEvents(for subscriber: Subscriber.ID, in source: Lane.Source) -> Bool {
        state.withLock { $0.due[source]?.all.contains(subscriber) == true }
    }

    /// Polls one source until the task is canceled, and runs the lanes that have events to deliver.
    ///
    /// A poll is a single query, no matter how many events are waiting. Each source has its own loop, so that neither
    /// delays the other. Nothing is polled until `wake` or `hurry` is called.
    /// - Parameter isPolling: Returns false while this node does not need to poll this source.
    func run(_ source: Lane.Source, isPolling: () -> Bool, duty: @escaping @Sendable () -> DeliveryDuty) async {
        let poller = source == .disk ? diskPoller : redisPoller
        await withDiscardingTaskGroup { group in
            var shortlist = Shortlist(directory: directory.value)
            await poller.run {
                let due = isPolling() ? await poll(source) : DueQueues()
                state.withLock { $0.due[source] = due }
                update(&shortlist, with: due, in: source)

                for id in state.withLock({ $0.idleLanesWithWork(among: shortlist.withWork, in: source) }) {
                    guard source == .disk || duty().includes(id) else { continue }
                    guard canDeliver(to: id) else {
                        // Another node's configuration may have this subscriber, or allow its address.
                        report.setReachable(false, id)
                        continue
                    }
                    guard state.withLock({ $0.runningLanes.insert(id).inserted }) else { continue }
                    group.addTask { await self.runLane(of: id, isOnDuty: { duty().includes(id) }) }
                }
            }
        }
    }

    /// Polls once, to find the retries that have come due and any new events that nobody has announced.
    ///
    /// Call this every second.
    func wake() {
        diskPoller.wake()
        redisPoller.wake()
    }

    /// Polls quickly for a while, because events have just become due.
    func hurry() {
        diskPoller.hurry()
        redisPoller.hurry()
    }

    /// Tells a subscriber's breaker about a delivery that did not go through its lane.
    func recordDelivery(to id: Subscriber.ID) {
        record(nil, of: id)
    }

    /// Ends the wait of a subscriber that is down.
    func retryNow(_ id: Subscriber.ID) {
        state.withLock { $0.breakers[id]?.retry(at: .now) }
        hurry()
    }

    /// Stops starting new deliveries.
    ///
    /// The claims on unsent events expire after the process exits.
    func stop() {
        state.withLock { $0.isStopping = true }
    }

    private var isStopping: Bool { state.withLock { $0.isStopping } }

    private func canDeliver(to id: Subscriber.ID) -> Bool {
        guard let subscriber = directory.value.subscriber(id) else { return false }
        return subscriber.url != nil && !subscriber.isBlocked
    }

    private func poll(_ source: Lane.Source) async -> DueQueues {
        guard source == .redis else { return (try? await store.inbox.dueQueues()) ?? DueQueues() }
        guard let reply = try? await store.reachableQueue?.poll() else { return DueQueues() }

        state.withLock { state in
            guard reply.lastRetry != state.lastRetry else { return }
            // Redis does not say which subscriber an operator wants retried, so the others get an early attempt too.
            state.lastRetry = reply.lastRetry
            for id in state.breakers.keys {
                state.breakers[id]?.retry(at: .now)
            }
        }
        return reply.due
    }

    private func update(_ shortlist: inout Shortlist, with due: DueQueues, in source: Lane.Source) {
        let current = directory.value
        if current !== shortlist.directory {
            forgetOutages(ofSubscribersChangedFrom: shortlist.directory, to: current)
        }
        let hasChanged = due != shortlist.due || current !== shortlist.directory
        if hasChanged {
            shortlist.pushed = due.all.filter { current.subscriber($0)?.client == nil }
        }
        if hasChanged || .now >= shortlist.expiry {
            shortlist.withWork = state.withLock { state in
                shortlist.pushed.filter { state.hasWork(for: $0, in: source) }
            }
            shortlist.expiry = .now + Shortlist.maxAge
        }
        // Keep even an equal set, because comparing a set with a copy of itself takes no time.
        shortlist.due = due
        shortlist.directory = current
    }

    private func forgetOutages(ofSubscribersChangedFrom old: Directory, to new: Directory) {
        state.withLock { state in
            state.breakers = state.breakers.filter { id, _ in old.subscriber(id) == new.subscriber(id) }
        }
    }

    private func record(_ failure: DeliveryFailure?, of id: Subscriber.ID) {
        state.withLock { $0.breakers[id, default: CircuitBreaker()].record(failure, at: .now) }
    }

    // MARK: One subscriber

    /// Delivers one subscriber's events, and returns when none is due or in flight.
    private func runLane(of id: Subscriber.ID, isOnDuty: () -> Bool) async {
        var lane = state.withLock { $0.idleLanes.removeValue(forKey: id) } ?? Lane()
        // One slot for each event that is claimed but not finished.
        var slots: [Slots.Slot] = []
        var isStarting = true
        var isTicking = false

        await withTaskGroup(of: Step.self) { group in
            defer { group.cancelAll() }
            while !Task.isCancelled {
                slots += await fill(&lane, of: id, isStarting: isStarting, isOnDuty: isOnDuty())
                isStarting = false
                while !isStopping, let event = lane.next(at: .now) {
                    group.addTask { .finished(event, await self.deliver(event)) }
                }
                if lane.isIdle { return }

                if !isTicking {
                    isTicking = true
                    group.addTask {
                        _ = await Task.pause(for: Lane.pollPeriod)
                        return .tick
                    }
                }
                switch await group.next() {
                case .tick:
                    isTicking = false
                case .finished(let event, let failure):
                    lane.finish(event.id, failure: failure, at: .now)
                    record(failure, of: id)
                    slots.removeLast()
                    // A claim that is cut short by its size looks like an empty queue until the next poll.
                    if failure == nil {
                        hurry()
                    }
                    let isHandedOver = failure?.isConnectionFailure == true && !isOnDuty()
                    // Settle in the background, so that the next event does not wait for the store.
                    group.addTask {
                        await self.store.settle(event, isDelivered: failure == nil, backsOff: !isHandedOver)
                        return .settled
                    }
                case .settled, nil:
                    break
                }
            }
        }
        state.withLock { state in
            state.idleLanes[id] = lane
            state.runningLanes.remove(id)
        }
    }

    /// Claims as many events as the lane, the breaker and the slots allow, and returns a slot for each.
    private func fill(_ lane: inout Lane, of id: Subscriber.ID, isStarting: Bool, isOnDuty: Bool) async -> [Slots.Slot]
    {
        guard !isStopping, canDeliver(to: id) else { return [] }
        let turn = lane.nextTurn
        let (allowance, sources) = state.withLock { state in
            // Any event will do to test a connection, and claiming one in Redis writes nothing to the disk.
            let order = state.breakers[id]?.isUnreachable == true ? [.redis, .disk] : turn.sources
            return (state.allowance(for: id), order.filter { state.hasWork(for: id, in: $0) })
        }
        guard let source = sources.first(where: { $0 == .disk || isOnDuty }) else { return [] }

        var claim = Claim(limit: lane.availableSlots(at: .now), first: turn.first).restricted(to: allowance)
        let slots = self.slots.take(claim.limit, for: id, isStarting: isStarting, isHanging: lane.isHanging, at: .now)
        if slots.isEmpty, isStarting, claim.limit > 0 {
            // The lane ends, and only a poll can start it again.
            hurry()
        }
        guard !slots.isEmpty else { return [] }
        claim.limit = slots.count

        let events = await self.claim(claim, from: id, in: source)
        if case .probe(let kind) = allowance, !events.isEmpty {
            state.withLock { $0.breakers[id]?.recordProbe(kind, at: .now) }
        }
        lane.add(events, at: .now)
        return Array(slots.prefix(events.count))
    }

    private func claim(_ claim: Claim, from id: Subscriber.ID, in source: Lane.Source) async -> [StoredEvent] {
        let claimed: [StoredEvent]? =
            switch source {
            case .disk: try? await store.inbox.claim(claim, from: id)
            case .redis: try? await store.shared?.claim(claim, from: id)
            }
        let events = claimed ?? []
        if events.count < claim.limit {
            state.withLock { $0.due[source]?.remove(id) }
        }
        guard source == .disk else { return store.register(events) }
        // Offer the events to Redis first. It may have room by now, or a receipt from another node.
        return store.register(await store.offerReturningRejected(events))
    }

    private func deliver(_ event: StoredEvent) async -> DeliveryFailure? {
        do {
            try await send(event)
            report.setReachable(true, event.subscriber)
            return nil
        } catch {
            report.recordFailure(error, of: event.subscriber)
            return error
        }
    }

    /// Looks the subscriber up for each event, so that a corrected URL or key takes effect immediately.
    private func send(_ event: StoredEvent) async throws(DeliveryFailure) {
        let directory = directory.value
        guard let app = directory.app(id: event.subscriber.app.rawValue),
            let subscriber = directory.subscriber(event.subscriber)
        else { throw .noURL }
        guard let message = keyring.decryptMessage(in: event) else { throw .unreadable }

        try await sender.send(message, eventID: event.id, to: subscriber, of: app)
    }
}
