import KeeperCore
import KeeperStore
import NIOCore
import Synchronization
import Threads

/// Feeds events to the core and carries out its actions; it decides nothing.
///
/// It waits only for the next input. Each action that needs I/O runs in a child task and comes back as one event.
struct NodeLoop {
    typealias Progress = (state: NodeState, hasLeft: Bool)

    /// Replies go through streams, because a task that waits on one is released as soon as it is cancelled.
    enum Input: Sendable {
        case timer
        /// The observer gets an update after this event and every later one, until it finishes its stream.
        case event(Event, observer: AsyncStream<Progress>.Continuation? = nil)
        case request(RefreshRequest, isForwarded: Bool, caller: AsyncStream<RefreshAnswer>.Continuation)
        /// An entry for the history, which needs the core's estimate of the store's clock.
        case order(HistoryEntry)
    }

    private let service: NodeService
    private var node: Node
    private var timer: (at: Instant, task: Scheduled<Void>)?
    private var observers: [AsyncStream<Progress>.Continuation] = []
    private var callers: [WaiterID: AsyncStream<RefreshAnswer>.Continuation] = [:]
    private var lastCaller: WaiterID = 0

    init(node: Node, service: NodeService) { (self.node, self.service) = (node, service) }

    /// Runs until the inputs end, then releases everyone who is still waiting.
    mutating func run() async {
        await withDiscardingTaskGroup { group in
            handle(.woke, in: &group)
            for await input in service.inputs.stream {
                switch input {
                case .timer:
                    timer.take()?.task.cancel()
                    handle(.woke, in: &group)
                case .event(let event, let observer):
                    if let observer { observers.append(observer) }
                    handle(event, in: &group)
                case .request(let request, let isForwarded, let caller):
                    lastCaller += 1
                    callers[lastCaller] = caller
                    handle(.asked(lastCaller, request, isForwarded: isForwarded), in: &group)
                case .order(let entry):
                    // A millisecond early, so that an order sorts before its effect.
                    service.reporter.record(entry, storeTime: node.storeTime(at: service.now - .milliseconds(1)))
                }
            }
            group.cancelAll()
        }
        timer?.task.cancel()
        for caller in callers.values { caller.finish() }
        for observer in observers { observer.finish() }
    }

    private mutating func handle(_ event: Event, in group: inout DiscardingTaskGroup) {
        let now = service.clock.now
        let actions = node.handle(event, at: now)
        // Publish first: a caller who gets an answer reads the table next.
        let changed = service.table.publish(actions, node: node.state)
        service.mirrors.update(changed)
        for action in actions {
            switch action {
            case .send, .call, .probe, .forward:
                group.addTask { [service] in
                    let event = await service.perform(action, decidedAt: now)
                    let duration = service.clock.now - now
                    service.reporter.measurements.withLock { $0.count(action, answeredBy: event, after: duration) }
                    service.inputs.continuation.yield(.event(event))
                }
            case .answer(let id, let answer): callers.removeValue(forKey: id)?.yield(answer)
            case .note(let notice):
                service.reporter.report(notice, storeTime: node.storeTime(at: now))
                if notice == .storeReplaced { service.mirrors.updateAll() }
            // The core publishes everything after a takeover, an outage of the store and a reload.
            case .publishAll: service.mirrors.updateAll()
            case .publish, .unpublish: break
            }
        }
        if !observers.isEmpty {
            let progress = (node.state, node.hasLeft)
            observers.removeAll { if case .terminated = $0.yield(progress) { true } else { false } }
        }
        setTimer(to: node.nextWakeUp)
    }

    /// Only ever moves the timer to an earlier moment, since waking up too soon is harmless.
    private mutating func setTimer(to moment: Instant) {
        guard moment < timer?.at ?? .never else { return }
        timer?.task.cancel()
        let task = service.thread.loop.scheduleTask(in: TimeAmount(moment - service.clock.now)) { [service] in
            _ = service.inputs.continuation.yield(.timer)
        }
        timer = (moment, task)
    }
}
