import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import NIOCore
import Synchronization

/// Feeds events to the core and performs the actions that it returns.
///
/// The loop only ever waits for its next input. Each action that needs I/O runs in a child task, and its result comes
/// back as one event.
struct NodeLoop: Sendable {
    private struct Timer {
        let firesAt: Instant
        let task: Scheduled<Void>
    }

    private let inbox: LoopInbox
    private let callWatch: CallWatch
    private let table: ReadTable
    private let directory: CurrentDirectory
    private let performer: ActionPerformer
    private let reporter: Reporter
    private let mirrors: MirrorWriter
    private let clock: NodeClock
    /// Runs the timer, so that a busy cooperative thread pool cannot delay it.
    private let eventLoop: any EventLoop

    private var node: Node
    private var wallOffset: Duration
    private var nextReadinessUpdate = Instant.origin
    private var timer: Timer?
    private var observers: [LoopInbox.Observer] = []
    private var callers: [WaiterID: LoopInbox.Caller] = [:]
    private var lastWaiterID: WaiterID = 0

    init(
        node: Node,
        inbox: LoopInbox,
        callWatch: CallWatch,
        table: ReadTable,
        directory: CurrentDirectory,
        performer: ActionPerformer,
        reporter: Reporter,
        mirrors: MirrorWriter,
        clock: NodeClock,
        eventLoop: any EventLoop
    ) {
        self.node = node
        self.inbox = inbox
        self.callWatch = callWatch
        self.table = table
        self.directory = directory
        self.performer = performer
        self.reporter = reporter
        self.mirrors = mirrors
        self.clock = clock
        self.eventLoop = eventLoop
        wallOffset = clock.wallOffset
    }

    /// Runs until the inbox is closed or the task is cancelled, and then resumes all waiting callers and observers.
    mutating func run() async {
        await withDiscardingTaskGroup { group in
            handle(.woke, in: &group)
            for await input in inbox.inputs {
                detectClockJump(in: &group)
                for event in callWatch.takeEvents() {
                    handle(event, in: &group)
                }
                receive(input, in: &group)
            }
            group.cancelAll()
        }

        cancelTimer()
        for caller in callers.values {
            caller.finish()
        }
        for observer in observers {
            observer.finish()
        }
    }

    private mutating func detectClockJump(in group: inout DiscardingTaskGroup) {
        let change = clock.wallOffset - wallOffset
        wallOffset += change
        if change.isAbove(Schedule.clockTolerance) {
            handle(.clockJumped(by: change), in: &group)
        }
    }

    private mutating func receive(_ input: LoopInbox.Input, in group: inout DiscardingTaskGroup) {
        switch input {
        case .timerFired:
            cancelTimer()
            handle(.woke, in: &group)
        case .event(let event, let observer, let nextDirectory):
            if let observer {
                observers.append(observer)
            }
            handle(event, with: nextDirectory, in: &group)
        case .refresh(let request, let isForwarded, let caller):
            lastWaiterID += 1
            callers[lastWaiterID] = caller
            handle(.refreshRequested(lastWaiterID, request, isForwarded: isForwarded), in: &group)
        case .operatorRequest(let entry):
            // Backdate the entry by a millisecond, so that it sorts before its effect.
            let storeTime = node.storeTime(at: clock.now - .milliseconds(1))
            reporter.logAndRecord(entry, at: storeTime ?? .origin + .milliseconds(Date.now.unixMilliseconds))
        }
    }

    private mutating func handle(
        _ event: Event,
        with nextDirectory: Directory? = nil,
        in group: inout DiscardingTaskGroup
    ) {
        let now = clock.now
        let actions = node.handle(event, at: now)

        // Publish first, because a caller reads the table right after it gets its response.
        let changedApps = table.publish(actions, node: node.state)
        // Switch directories here. If an app now refers to another account, the table has just dropped its token and no
        // call has fetched a new one yet, so permissions for one account never yield the other's token.
        if let nextDirectory {
            directory.replace(with: nextDirectory)
            table.describe(nextDirectory)
        }
        mirrors.update(changedApps)
        if now >= nextReadinessUpdate {
            nextReadinessUpdate = now + table.updateReadiness(at: now)
        }

        for action in actions {
            dispatch(action, decidedAt: now, in: &group)
        }
        notifyObservers()
        setTimer(to: node.nextWakeUp)
    }

    private mutating func dispatch(_ action: Action, decidedAt now: Instant, in group: inout DiscardingTaskGroup) {
        switch action {
        case .send, .call, .probe, .askForQuota, .forward, .requestStatus, .checkWeChat, .checkAddress:
            group.addTask { [performer, reporter, clock, inbox] in
                let event = await performer.perform(action, decidedAt: now)
                let duration = clock.now - now
                reporter.measurements.withLock { $0.count(action, completedBy: event, after: duration) }
                inbox.post(.event(event))
            }
        case .respond(let waiterID, let response):
            callers.removeValue(forKey: waiterID)?.yield(response)
        case .note(let notice):
            reporter.report(notice, storeTime: node.storeTime(at: now))
            if notice == .storeReplaced {
                mirrors.updateAll()
            }
        case .publishAll:
            // This follows a takeover, a store outage or a reload, after which any mirror may be wrong.
            mirrors.updateAll()
        case .publish, .unpublish:
            break
        }
    }

    private mutating func notifyObservers() {
        guard !observers.isEmpty else { return }

        let progress = LoopInbox.Progress(state: node.state, hasLeft: node.hasLeft)
        var stillWaiting: [LoopInbox.Observer] = []
        for observer in observers {
            if case .terminated = observer.yield(progress) { continue }
            stillWaiting.append(observer)
        }
        observers = stillWaiting
    }

    /// Reschedules the timer if `moment` is earlier.
    ///
    /// There is no need to postpone it, because waking up early does no harm.
    private mutating func setTimer(to moment: Instant) {
        let scheduledMoment = timer?.firesAt ?? .never
        guard moment < scheduledMoment else { return }

        cancelTimer()
        let task = eventLoop.scheduleTask(in: TimeAmount(moment - clock.now)) { [inbox] in
            _ = inbox.post(.timerFired)
        }
        timer = Timer(firesAt: moment, task: task)
    }

    private mutating func cancelTimer() {
        timer?.task.cancel()
        timer = nil
    }
}
