import Basics
import FoundationEssentials
import KeeperConfiguration

/// Decides when to poll the queues, and which events to claim, send and retry.
///
/// It does no I/O and never reads the clock. The `Dispatcher` performs its actions, and passes their results back in.
///
/// An event travels through four actions. A `poll` finds its subscriber, a `claim` takes it from the queue, `send`
/// delivers it, and `settle` deletes it or schedules its retry. Each push subscriber has a `Lane`.
struct DeliveryScheduler {
    enum Input: Sendable {
        case started
        /// Events were queued, on this node or on another.
        case queued
        /// An operator has made a subscriber's events due.
        case retryRequested(Subscriber.ID)
        /// A subscriber has accepted an event that did not go through its lane.
        case replied(Subscriber.ID)
        /// A pull subscriber's request found no events, although the last poll did.
        case pulledNothing(Subscriber.ID, Lane.Source)
        /// No delivery starts after this. The claims on unsent events expire once the process has exited.
        case stopping

        case woke(period: Duration)
        /// `lastRetry` is nil unless Redis replied. See `SharedQueue.poll`.
        case polled(Lane.Source, DueQueues, lastRetry: Int?)
        case claimed([StoredEvent], for: Subscriber.ID)
        case sent(StoredEvent, failure: DeliveryFailure?)
    }

    enum Action: Sendable {
        /// Respond with `woke` at the next multiple of `period`.
        case wake(period: Duration)
        /// Respond with `polled`, and with no queues if the poll fails.
        case poll(Lane.Source)
        /// Respond with `claimed`, and with no events if the claim fails.
        case claim(Claim, for: Subscriber.ID, in: Lane.Source)
        /// Respond with `sent`.
        case send(StoredEvent)
        case settle(Settlement)
        /// Tell the other nodes that this one cannot deliver. Their configuration may have the subscriber, or allow
        /// its address.
        case reportUndeliverable(Subscriber.ID)
    }

    /// What the rest of the node knows at the time of an input.
    struct Context {
        var directory: Directory
        var duty: DeliveryDuty
        var hasRedis: Bool
        /// Whether a pull subscriber's request is waiting for events.
        var hasWaitingFetches: Bool
        var now: Date
    }

    /// Waking the threads costs far more than a poll, so only a busy node polls every `Lane.pollPeriod`.
    private static let idlePeriod = Duration.seconds(1)
    /// How often to wake for requests in flight, and for the probes of subscribers that reject events.
    private static let probingPeriod = Duration.milliseconds(500)
    /// How long a node counts as busy after an event has arrived or has been delivered.
    private static let busyDuration = Duration.seconds(1)

    /// The subscribers with due events, as of the last poll or claim.
    private var due: [Lane.Source: DueQueues] = [:]
    private var lanes: [Subscriber.ID: Lane] = [:]
    private var slots: DeliverySlots
    /// The directory that `lanes` reflects.
    private var directory: Directory
    /// The sources with a poll in flight, each on its own, so that neither delays the other.
    private var pendingPolls: Set<Lane.Source> = []
    /// The periods of the `wake` actions that are still running.
    private var pendingWakes: Set<Duration> = []
    private var lastActivity = Date.distantPast
    /// Redis's mark of the last retry that an operator requested.
    private var lastRetry = 0
    /// How many subscribers accept connections but no events, and had due events at the last look.
    private var rejectingCount = 0
    private var isStopping = false

    /// Creates a scheduler that has at most `maxRequests` deliveries in flight.
    init(directory: Directory, maxRequests: Int) {
        self.directory = directory
        slots = DeliverySlots(total: maxRequests)
    }

    /// Whether the subscriber had due events at the last poll.
    func hasDueEvents(for id: Subscriber.ID, in source: Lane.Source) -> Bool {
        due[source]?.all.contains(id) == true
    }

    mutating func handle(_ input: Input, in context: Context) -> [Action] {
        if context.directory !== directory {
            adopt(context.directory)
        }
        return respond(to: input, in: context) + scheduleWake(at: context.now)
    }

    private mutating func respond(to input: Input, in context: Context) -> [Action] {
        switch input {
        case .started:
            return poll(in: context)
        case .queued:
            return expectEvents(in: context)
        case .retryRequested(let id):
            lanes[id]?.breaker.retry(at: context.now)
            return expectEvents(in: context)
        case .replied(let id):
            lanes[id, default: Lane()].breaker.record(nil, at: context.now)
            return []
        case .pulledNothing(let id, let source):
            due[source]?.remove(id)
            return []
        case .stopping:
            isStopping = true
            return []
        case .woke(let period):
            pendingWakes.remove(period)
            return poll(in: context) + advanceAll(in: context)
        case .polled(let source, let queues, let lastRetry):
            pendingPolls.remove(source)
            noticeRetry(lastRetry, at: context.now)
            return noticeDue(queues, in: source, context: context)
        case .claimed(let events, let id):
            finishClaim(of: events, for: id, at: context.now)
            return advanceWaiting(in: context) + advance(id, in: context)
        case .sent(let event, let failure):
            let settlement = finishAttempt(of: event, failure: failure, in: context)
            return [.settle(settlement)] + advanceWaiting(in: context) + advance(event.subscriber, in: context)
        }
    }

    // MARK: Polling

    /// Polls quickly for a while, beginning at once if the node was idle.
    ///
    /// A busy node waits for its next poll, so that many events share it.
    private mutating func expectEvents(in context: Context) -> [Action] {
        let wasBusy = isBusy(at: context.now)
        lastActivity = context.now
        return wasBusy ? [] : poll(in: context)
    }

    private mutating func poll(in context: Context) -> [Action] {
        let needsRedis = context.hasRedis && (context.hasWaitingFetches || !context.duty.isEmpty)
        if !needsRedis {
            due[.redis] = nil
        }
        let sources: [Lane.Source] = needsRedis ? [.disk, .redis] : [.disk]
        return sources.filter { pendingPolls.insert($0).inserted }.map(Action.poll)
    }

    private mutating func noticeDue(_ queues: DueQueues, in source: Lane.Source, context: Context) -> [Action] {
        // Pull subscribers and those that are down can stay due for days, so most polls find nothing new.
        let previous = due.updateValue(queues, forKey: source)
        guard queues != previous else { return [] }

        addLanes(for: queues)
        return advanceAll(in: context)
    }

    /// Redis does not say which subscriber an operator wants retried, so all get an early attempt.
    private mutating func noticeRetry(_ retry: Int?, at now: Date) {
        guard let retry, retry != lastRetry else { return }
        lastRetry = retry
        for id in lanes.keys {
            lanes[id]?.breaker.retry(at: now)
        }
    }

    private mutating func scheduleWake(at now: Date) -> [Action] {
        let period =
            if isBusy(at: now) {
                Lane.pollPeriod
            } else if rejectingCount > 0 || slots.isInUse {
                Self.probingPeriod
            } else {
                Self.idlePeriod
            }
        return pendingWakes.insert(period).inserted ? [.wake(period: period)] : []
    }

    private func isBusy(at now: Date) -> Bool {
        !now.hasPassed(Self.busyDuration, since: lastActivity)
    }

    // MARK: Lanes

    private mutating func addLanes(for queues: DueQueues) {
        for id in queues.all where lanes[id] == nil && !isPulled(id) {
            lanes[id] = Lane()
        }
    }

    /// Gives each changed subscriber a fresh start, so that a corrected URL is tried at once.
    private mutating func adopt(_ newDirectory: Directory) {
        for (id, lane) in lanes where directory.subscriber(id) != newDirectory.subscriber(id) {
            if lane.isIdle {
                lanes[id] = nil
            } else {
                lanes[id]?.breaker = CircuitBreaker()
            }
        }
        directory = newDirectory
        for queues in due.values {
            addLanes(for: queues)
        }
    }

    /// Advances every lane that has work, beginning with the one that has waited longest.
    private mutating func advanceAll(in context: Context) -> [Action] {
        var ready: [(id: Subscriber.ID, since: Date, name: String)] = []
        var rejectingCount = 0
        // A thousand subscribers may be unreachable, so rule those out before looking anything up.
        for (id, lane) in lanes where !lane.isIdle || lane.breaker.allowance(at: context.now) != .nothing {
            guard !lane.isIdle || hasDueEvents(for: id, in: .disk) || hasDueEvents(for: id, in: .redis) else {
                continue
            }
            if lane.breaker.isRejecting(at: context.now) {
                rejectingCount += 1
            }
            if !lane.isIdle || nextClaim(for: id, lane: lane, in: context) != nil {
                ready.append((id, lane.lastClaim, id.queueName))
            }
        }
        self.rejectingCount = rejectingCount

        // Ties go by name, so that a simulation can be replayed.
        ready.sort { ($0.since, $0.name) < ($1.since, $1.name) }
        return ready.flatMap { advance($0.id, in: context) }
    }

    /// Offers the free slots to the lanes that had to go without.
    private mutating func advanceWaiting(in context: Context) -> [Action] {
        var actions: [Action] = []
        while let id = slots.nextInLine() {
            actions += advance(id, in: context)
        }
        return actions
    }

    /// Sends the events that the lane has ready, and claims more if it has room.
    private mutating func advance(_ id: Subscriber.ID, in context: Context) -> [Action] {
        guard !isStopping, var lane = lanes[id] else { return [] }
        defer { lanes[id] = lane }

        var actions: [Action] = []
        while let event = lane.next(at: context.now) {
            actions.append(.send(event))
        }

        guard var request = nextClaim(for: id, lane: lane, in: context) else { return actions }
        guard canDeliver(to: id) else { return isPulled(id) ? actions : actions + [.reportUndeliverable(id)] }
        request.claim.limit = slots.take(request.claim.limit, for: id, isHanging: lane.isHanging)
        guard request.claim.limit > 0 else { return actions }

        lane.pendingClaim = request
        return actions + [.claim(request.claim, for: id, in: request.source)]
    }

    /// Returns the claim that the lane would make now, if a source has events that its breaker allows.
    private func nextClaim(for id: Subscriber.ID, lane: Lane, in context: Context) -> Lane.ClaimRequest? {
        let allowance = lane.allowance(at: context.now, rejectingCount: rejectingCount)
        let claim = lane.nextClaim(at: context.now).restricted(to: allowance)
        guard claim.limit > 0 else { return nil }

        let source = lane.sources.first { source in
            let subscribers = allowance == .newEvents ? due[source]?.withNewEvents : due[source]?.all
            guard subscribers?.contains(id) == true else { return false }
            return source == .disk || context.duty.includes(id)
        }
        return source.map { Lane.ClaimRequest(claim: claim, source: $0, allowance: allowance, time: context.now) }
    }

    private func isPulled(_ id: Subscriber.ID) -> Bool {
        directory.subscriber(id)?.client != nil
    }

    private func canDeliver(to id: Subscriber.ID) -> Bool {
        guard let subscriber = directory.subscriber(id) else { return false }
        return subscriber.url != nil && !subscriber.isBlocked
    }

    private mutating func finishClaim(of events: [StoredEvent], for id: Subscriber.ID, at now: Date) {
        guard let request = lanes[id]?.pendingClaim else { return }
        lanes[id]?.add(events, at: now)

        let unusedCount = request.claim.limit - events.count
        slots.release(unusedCount, of: id)
        if unusedCount > 0 {
            // If the claim was only cut short by its size, the next poll finds the rest.
            due[request.source]?.remove(id)
        }
    }

    private mutating func finishAttempt(
        of event: StoredEvent,
        failure: DeliveryFailure?,
        in context: Context
    ) -> Settlement {
        let id = event.subscriber
        slots.release(1, of: id)
        let delay = lanes[id, default: Lane()].finish(event, failure: failure, at: context.now)
        guard let failure else {
            lastActivity = context.now
            return .delivered(event.key)
        }

        let isHandedOver = failure.isConnectionFailure && !context.duty.includes(id)
        return .postponed(event.key, by: isHandedOver ? StoredEvent.minBackoff : delay)
    }
}
