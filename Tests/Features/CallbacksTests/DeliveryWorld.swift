import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore

@testable import Callbacks

/// Runs a `DeliveryScheduler` against simulated queues and subscribers, on a simulated clock.
///
/// The seed decides every latency, and in which source each event is stored. Times are seconds since the start.
final class DeliveryWorld {
    /// A subscriber's program.
    struct Program {
        var responseTime = 0.01...0.1
        /// The events that always get `rejection`.
        var rejected: Set<Int> = []
        var rejection = DeliveryFailure.status(500)
        /// The events that always fail in their own way, after a minute if it is a timeout.
        var failures: [Int: DeliveryFailure] = [:]
        /// The events that crash the worker, which then fails every request for `restartTime`.
        var fatal: Set<Int> = []
        var restartTime = 0.0
        /// Whether a proxy turns a crash into a 502.
        var hasProxy = false
        var downtime = 0.0..<0.0
        var failureWhileDown = DeliveryFailure.noConnection

        fileprivate var lastCrash = -Double.infinity
    }

    struct Attempt {
        let key: StoredEvent.Key
        let start: Double
        let end: Double
        let failure: DeliveryFailure?

        var number: Int { Int(key.id) ?? 0 }
    }

    private struct Row {
        let event: StoredEvent
        let source: Lane.Source
        /// Nil for a new event, and infinity while it is claimed.
        var due: Double?
    }

    let subscribers: [Subscriber.ID]
    var programs: [Subscriber.ID: Program]
    /// The share of polls and claims that fail.
    var storeFailureRate = 0.0
    /// Whether some events are in Redis.
    var hasRedis = false
    var directory: Directory
    var duty = DeliveryDuty(node: NodeName("a"), leader: nil, candidates: [NodeName("a"): []])
    /// See `SharedQueue.poll`.
    var lastRetry = 0
    var random: SplitMix64

    private(set) var now = 0.0
    /// In the order in which they ended.
    private(set) var attempts: [Attempt] = []
    private(set) var undeliverable: Set<Subscriber.ID> = []
    private(set) var pollCount = 0
    private(set) var maxInFlight = 0
    private(set) var maxInFlightPerSubscriber = 0

    private let start = Date(timeIntervalSince1970: 1_800_000_000)
    private var scheduler: DeliveryScheduler
    private var queues: [Subscriber.ID: [Row]] = [:]
    private var inFlightCounts: [Subscriber.ID: Int] = [:]
    /// Sorted by time, the latest first.
    private var agenda: [(time: Double, step: (DeliveryWorld) -> Void)] = []

    init(seed: UInt64, directory: Directory, maxRequests: Int = 256) {
        self.directory = directory
        subscribers = directory.subscribers.map(\.id)
        programs = Dictionary(uniqueKeysWithValues: subscribers.map { ($0, Program()) })
        random = SplitMix64(seed: seed)
        scheduler = DeliveryScheduler(directory: directory, maxRequests: maxRequests)
        schedule(at: 0) { $0.post(.started) }
    }

    func push(_ numbers: some Sequence<Int>, to id: Subscriber.ID, at time: Double, every gap: Double = 0.01) {
        for (index, number) in numbers.enumerated() {
            schedule(at: time + gap * Double(index)) { world in
                let isInRedis = world.hasRedis && Bool.random(using: &world.random)
                let stored = event(number, for: id, at: world.start + world.now)
                world.queues[id, default: []].append(Row(event: stored, source: isInRedis ? .redis : .disk))
                world.post(.queued)
            }
        }
    }

    /// Returns the events in a source that have not been delivered.
    func backlog(of id: Subscriber.ID, in source: Lane.Source) -> [StoredEvent] {
        queues[id, default: []].filter { $0.source == source }.map(\.event)
    }

    func run(until end: Double) {
        while let next = agenda.last, next.time <= end {
            agenda.removeLast()
            now = next.time
            next.step(self)
        }
        now = end
    }

    func post(_ input: DeliveryScheduler.Input) {
        let context = DeliveryScheduler.Context(
            directory: directory,
            duty: duty,
            hasRedis: hasRedis,
            hasWaitingFetches: false,
            now: start + now
        )
        for action in scheduler.handle(input, in: context) {
            perform(action)
        }
    }

    func deliveries(to id: Subscriber.ID) -> [Attempt] {
        attempts.filter { $0.key.subscriber == id && $0.failure == nil }
    }

    /// When the last of these events arrived, or infinity if one has not.
    func arrival(of numbers: some Sequence<Int>, at id: Subscriber.ID) -> Double {
        let times = Dictionary(deliveries(to: id).map { ($0.number, $0.end) }, uniquingKeysWith: min)
        return numbers.map { times[$0] ?? .infinity }.reduce(0, max)
    }

    private func schedule(at time: Double, _ step: @escaping (DeliveryWorld) -> Void) {
        let index = agenda.lastIndex { $0.time > time }.map { $0 + 1 } ?? 0
        agenda.insert((time, step), at: index)
    }

    private func afterLatency(_ step: @escaping (DeliveryWorld) -> Void) {
        schedule(at: now + .random(in: 0.0005...0.02, using: &random), step)
    }

    private func perform(_ action: DeliveryScheduler.Action) {
        switch action {
        case .wake(let period):
            let beat = ((now + 0.0001) / period.inSeconds).rounded(.up) * period.inSeconds
            schedule(at: beat + .random(in: 0...0.005, using: &random)) { $0.post(.woke(period: period)) }
        case .poll(let source):
            pollCount += 1
            let due = isStoreFailing() ? DueQueues() : dueQueues(in: source)
            afterLatency { $0.post(.polled(source, due, lastRetry: source == .redis ? $0.lastRetry : nil)) }
        case .claim(let claim, let id, let source):
            let events = isStoreFailing() ? [] : take(claim, from: id, in: source)
            afterLatency { $0.post(.claimed(events, for: id)) }
        case .send(let event):
            send(event)
        case .settle(let settlement):
            afterLatency { $0.settle(settlement) }
        case .reportUndeliverable(let id):
            undeliverable.insert(id)
        }
    }

    // MARK: The queues

    private func isStoreFailing() -> Bool {
        random.nextUnit() < storeFailureRate
    }

    private func dueQueues(in source: Lane.Source) -> DueQueues {
        var due = DueQueues()
        for (id, rows) in queues {
            if rows.contains(where: { $0.source == source && $0.due == nil }) {
                due.insert(id, hasNewEvents: true)
            } else if rows.contains(where: { isDue($0, in: source) }) {
                due.insert(id, hasNewEvents: false)
            }
        }
        return due
    }

    private func isDue(_ row: Row, in source: Lane.Source) -> Bool {
        row.source == source && (row.due ?? 0) <= now
    }

    /// Follows the rules that `ClaimTests` checks for the real queues.
    private func take(_ claim: Claim, from id: Subscriber.ID, in source: Lane.Source) -> [StoredEvent] {
        var events: [StoredEvent] = []
        for kind in claim.kinds {
            let rows = queues[id, default: []]
            let due = rows.indices.filter { isDue(rows[$0], in: source) }
            let retries = due.compactMap { index in rows[index].due.map { (index: index, due: $0) } }
            let ordered: [Int] =
                switch kind {
                case .new: due.filter { rows[$0].due == nil }
                case .retries: retries.sorted { $0.due < $1.due }.map(\.index)
                case .newest: due.reversed()
                }
            for index in ordered.prefix(claim.limit - events.count) {
                queues[id]?[index].due = .infinity
                events.append(rows[index].event)
            }
        }
        return events
    }

    private func settle(_ settlement: Settlement) {
        let key = settlement.key
        guard let index = queues[key.subscriber]?.firstIndex(where: { $0.event.id == key.id }) else { return }
        switch settlement {
        case .delivered: queues[key.subscriber]?.remove(at: index)
        case .postponed(_, let delay): queues[key.subscriber]?[index].due = now + delay.inSeconds
        }
    }

    // MARK: The subscribers

    private func send(_ event: StoredEvent) {
        let id = event.subscriber
        let number = Int(event.id) ?? 0
        let program = programs[id, default: Program()]
        let sentAt = now
        inFlightCounts[id, default: 0] += 1
        maxInFlight = max(maxInFlight, inFlightCounts.values.reduce(0, +))
        maxInFlightPerSubscriber = max(maxInFlightPerSubscriber, inFlightCounts[id, default: 0])

        func finish(after delay: Double, with failure: @escaping (DeliveryWorld) -> DeliveryFailure?) {
            schedule(at: now + delay) { world in
                let failure = failure(world)
                world.inFlightCounts[id, default: 0] -= 1
                world.attempts.append(Attempt(key: event.key, start: sentAt, end: world.now, failure: failure))
                world.post(.sent(event, failure: failure))
            }
        }

        let crash: DeliveryFailure = program.hasProxy ? .status(502) : .broken
        if program.downtime.contains(now) {
            finish(after: program.failureWhileDown == .timedOut ? 60 : 0.002) { _ in program.failureWhileDown }
        } else if now < program.lastCrash + program.restartTime {
            finish(after: 0.002) { _ in program.hasProxy ? .status(502) : .noConnection }
        } else if let failure = program.failures[number] {
            finish(after: failure == .timedOut ? 60 : 0.002) { _ in failure }
        } else if program.fatal.contains(number) {
            finish(after: program.responseTime.lowerBound / 2) { world in
                world.programs[id]?.lastCrash = world.now
                return crash
            }
        } else {
            finish(after: .random(in: program.responseTime, using: &random)) { world in
                if world.programs[id, default: program].lastCrash >= sentAt { return crash }
                return program.rejected.contains(number) ? program.rejection : nil
            }
        }
    }
}
