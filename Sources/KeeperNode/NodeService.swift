public import KeeperCore
public import KeeperHTTP
public import Logging
public import RedisStore
public import ServiceLifecycle
internal import Synchronization
public import WeChatAPI

/// A running node: the loop around `Node`, and the background work for history, mirrors and alarms.
///
/// Questions are answered from the `ReadTable` on the caller's thread. Only requests that change something reach the loop.
public final class NodeService: Service {
    private static let longestStepDown = Duration.seconds(8)
    private static let longestFlush = Duration.seconds(1)

    let clock = NodeClock()
    let thread: TaskThread
    let table: ReadTable
    let reporter: Reporter
    let mirrors: MirrorWriter
    let inputs = AsyncStream.makeStream(of: NodeLoop.Input.self)

    private let schedule: Schedule
    private let store: any Store
    private let weChat: WeChatAPI
    private let forwarder: HTTPForwarder
    private let secret: ClusterSecret
    private let history: HistoryLog
    private let alarms: AlarmMonitor
    /// `run` moves the core into the loop, which is then its only owner and changes it in place.
    private let unstarted: Mutex<Node?>

    /// Prepares a node; nothing happens until `run`.
    /// - Parameter thread: runs the loop, and must not serve callers.
    public init(
        me: Member, apps: [AppSettings], mirrors: [AppID: [MirrorKey]] = [:], schedule: Schedule, store: any Store,
        weChat: WeChatAPI, forwarder: HTTPForwarder, secret: ClusterSecret, audit: (any Auditing)? = nil,
        webhook: (any AlarmSink)? = nil, thread: TaskThread, logger: Logger
    ) {
        let node = Node(me: me, apps: apps, schedule: schedule, seed: .random(in: 0...UInt64.max)) {
            secret.fingerprint(of: $0)
        }
        (self.schedule, self.store, self.weChat) = (schedule, store, weChat)
        (self.forwarder, self.secret, self.thread) = (forwarder, secret, thread)
        table = ReadTable(node.snapshot, overlap: schedule.overlap, clock: clock)
        history = HistoryLog(store: store, logger: logger)
        reporter = Reporter(node: me.name, logger: logger, audit: audit, history: history)
        alarms = AlarmMonitor(table: table, clock: clock, webhook: webhook, logger: logger)
        self.mirrors = MirrorWriter(keys: mirrors, table: table, store: store, clock: clock, logger: logger)
        unstarted = Mutex(node)
    }

    /// Runs the node and its store, once, until graceful shutdown or cancellation; call `leave` before either.
    public func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.store.run() }
            group.addTask { await self.history.run() }
            group.addTask { await self.mirrors.run() }
            group.addTask { await self.alarms.run() }
            group.addTask(executorPreference: thread) {
                // One hint at a time; the store merges those that arrive meanwhile.
                for await _ in self.store.hints { await self.send(.hinted) }
            }
            await withGracefulShutdownHandler {
                await withTaskExecutorPreference(thread) { await runLoop() }
            } onGracefulShutdown: {
                self.inputs.continuation.finish()
            }
            await withTimeout(Self.longestFlush) { await self.history.flush() }
            group.cancelAll()
        }
    }

    /// Returns once the node knows what the store holds, or after `limit`.
    public func waitForFirstRead(within limit: Duration) async {
        await withTimeout(limit) { await self.send(.woke) { $0.state.confirmedAt != nil } }
    }

    /// Replaces the apps and their mirrors, and returns once reads show the change.
    public func configure(_ apps: [AppSettings], mirrors keys: [AppID: [MirrorKey]] = [:]) async {
        mirrors.configure(keys)
        await send(.configured(apps))
    }

    /// Gives up the lease for good, and waits for open calls, at most `callWindow` plus 2 s; reads go on.
    public func leave() async {
        await withTimeout(schedule.callWindow + .seconds(2)) { await self.send(.leave) { $0.hasLeft } }
    }

    /// Carries out an action that needs I/O, and returns the event that answers it.
    func perform(_ action: Action, decidedAt start: Instant) async -> Event {
        switch action {
        case .send(let command):
            do {
                let reply = try await store.perform(command, before: clock[start + schedule.commandTimeout])
                return .replied(to: command, .success(reply))
            } catch {
                return .replied(to: command, .failure(error))
            }
        case .call(let app, let kind, let deadline):
            return .called(app, await weChat.fetch(app, kind, before: clock[deadline]))
        case .probe(let app, let token, let deadline):
            return .probed(app, await weChat.probe(app, token, before: clock[deadline]))
        case .forward(let forward):
            return .forwarded(forward, await forwarder.forward(forward, before: clock[start + Schedule.longestWait]))
        case .answer, .publish, .publishAll, .note: preconditionFailure("this action needs no I/O")
        }
    }

    @concurrent private func runLoop() async {
        var loop = unstarted.withLock { $0.take() }.map { NodeLoop(node: $0, service: self) }
        await loop?.run()
    }

    /// Sends an event and waits until `isDone` holds; nil if the task is cancelled or the loop ends first.
    @discardableResult
    private func send(_ event: Event, until isDone: (NodeLoop.Progress) -> Bool = { _ in true }) async -> NodeState? {
        let (updates, observer) = AsyncStream<NodeLoop.Progress>.makeStream(bufferingPolicy: .bufferingNewest(1))
        defer { observer.finish() }
        guard case .enqueued = inputs.continuation.yield(.event(event, observer: observer)) else { return nil }
        for await progress in updates where isDone(progress) { return progress.state }
        return nil
    }
}

extension NodeService: CredentialProvider {
    /// The token or ticket to serve right now.
    public func read(_ app: AppID) -> TokenReading { table.read(app) }
    /// Changes whenever a cached reading may be wrong.
    public var readGeneration: UInt64 { table.generation.load(ordering: .acquiring) }
    /// The app whose current or previous token this is.
    public func owner(of token: Token) -> AppID? { table.owner(of: secret.fingerprint(of: token)) }
    /// Whether the node is leaving.
    public var isDraining: Bool { table.isDraining }
    /// Whether this node leads.
    public func role() -> NodeHealth.Role { table.node.isLeader(at: clock.now) ? .leader : .follower }
    /// The time since the loop last ran.
    public func idleTime() -> Duration { (clock.now - table.node.lastEventAt).atLeastZero }
    /// How the node is doing.
    public func health() -> NodeHealth { table.snapshot.health(at: clock.now) }
    /// The cluster as this node sees it.
    public func status() -> NodeStatus { table.snapshot.status(at: clock.now) }
    /// What the node has counted since it started.
    public func measurements() -> Measurements { reporter.measurements.withLock { $0 } }

    /// Asks for another token; answers `noLeader` at once if the task is cancelled or the node has stopped.
    public func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer {
        let start = clock.now
        // A forwarded request is counted by the node where its caller waits.
        defer { if !isForwarded { reporter.measurements.withLock { $0.waits.note(clock.now - start) } } }
        let (answers, caller) = AsyncStream.makeStream(of: RefreshAnswer.self)
        if case .enqueued = inputs.continuation.yield(.request(request, isForwarded: isForwarded, caller: caller)) {
            for await answer in answers { return answer }
        }
        return .noLeader
    }

    /// Gives up the lease, and waits up to eight seconds for another node to take it.
    public func stepDown() async -> StepDownOutcome {
        let (before, start) = (table.node, clock.now)
        guard before.isLeader(at: start) else { return .notLeader(before.leader(at: start), before.epoch) }
        guard !before.peers.isEmpty else { return .noPeer }
        let after = await withTimeout(Self.longestStepDown) { [self] in
            await send(.stepDown) { $0.state.leader(at: clock.now).map { $0.name != before.me.name } ?? false }
        }
        guard let after, let leader = after.leader(at: after.lastEventAt) else { return .timedOut }
        return .handedOver(to: leader.name, after.epoch, gap: after.lastEventAt - start)
    }

    /// The cluster's history, at most a second old.
    public func history(of app: AppID?, most: Int) async throws(StoreError) -> History {
        try await history.read(of: app, most: most)
    }

    /// Adds an operator's order to the history.
    public func note(_ order: AuditRecord, at moment: ContinuousClock.Instant) {
        inputs.continuation.yield(.order(order, at: Instant(moment - clock.origin)))
    }
}

/// The core's time: the system's continuous clock, counted from the node's start.
struct NodeClock {
    let origin = ContinuousClock.now
    var now: Instant { Instant(.now - origin) }
    subscript(instant: Instant) -> ContinuousClock.Instant { origin + instant.sinceOrigin }
}

/// Cancels `body` and returns nil if it takes longer than `limit`.
@discardableResult
private func withTimeout<T: Sendable>(_ limit: Duration, _ body: @escaping @Sendable () async -> T?) async -> T? {
    await withTaskGroup(of: T?.self) { group in
        group.addTask { await body() }
        group.addTask {
            try? await Task.sleep(for: limit)
            return nil
        }
        defer { group.cancelAll() }
        return await group.next() ?? nil
    }
}
