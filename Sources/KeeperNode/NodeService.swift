package import Basics
package import KeeperConfiguration
package import KeeperCore
import KeeperMessages
package import KeeperStore
package import Logging
import Synchronization
import Threads
import WeChatAPI

/// A running node: the loop around `Node`, and the background work for history, mirrors and alarms.
///
/// Questions are answered from the `ReadTable` on the caller's thread. Only requests that change something reach the loop.
package final class NodeService: Sendable {
    private static let longestStepDown = Duration.seconds(8)
    /// During an outage of the store, a node may ask a dead leader for a whole day.
    private static let forwardWarningPause = Duration.seconds(60)
    private static let longestFlush = Duration.seconds(1)

    let clock = NodeClock()
    let thread = TaskThread()
    package let secret: ClusterSecret
    let table: ReadTable
    let reporter: Reporter
    let mirrors: MirrorWriter
    let inventories: InventoryMonitor
    let inputs = AsyncStream.makeStream(of: NodeLoop.Input.self)

    private let schedule: Schedule
    private let store: any Store
    private let weChat: WeChatAPI
    private let peers: PeerClient
    private let logger: Logger
    private let nextForwardWarning = Mutex(Instant.origin)
    private let history: HistoryWriter
    private let historyReader: HistoryReader
    private let alarms: AlarmMonitor
    /// `run` moves the core into the loop, which is then its only owner and changes it in place.
    private let unstarted: Mutex<Node?>

    /// Prepares a node; nothing happens until `run`.
    package init(_ configuration: Configuration, store: any Store, secret: Secret, logger: Logger) throws {
        let secret = ClusterSecret(secret, cluster: configuration.clusterName)
        (schedule, self.store, self.secret, self.logger) = (configuration.schedule, store, secret, logger)
        weChat = try WeChatAPI(WeChatRoute(configuration))
        peers = PeerClient(secret: secret, caFile: configuration.node.peersCA)

        let me = Member(
            name: configuration.node.id,
            incarnation: .random(in: 1 ... .max),
            address: configuration.node.advertise
        )
        let node = Node(me: me, apps: configuration.apps, schedule: schedule, seed: .random(in: 0 ... .max)) {
            secret.fingerprint(of: $0)
        }
        var snapshot = node.snapshot
        snapshot.isSingleNode = configuration.cluster == nil
        table = ReadTable(snapshot, apps: configuration.apps, overlap: schedule.overlap, clock: clock)
        history = HistoryWriter(store: store, logger: logger)
        historyReader = HistoryReader(store: store)
        reporter = Reporter(table: table, history: history, logger: logger)
        mirrors = MirrorWriter(table: table, store: store, clock: clock, logger: logger)
        inventories = InventoryMonitor(configuration, secret: secret, peers: peers, table: table)
        let webhook = configuration.alarms.map { [table] in
            Webhook(
                settings: $0,
                proxy: configuration.wechat.proxy,
                cluster: configuration.cluster?.name,
                node: me.name,
                app: table.app
            )
        }
        alarms = AlarmMonitor(table: table, clock: clock, webhook: webhook, logger: logger)
        unstarted = Mutex(node)
    }

    /// Runs the node and its store, once, until `stop` or cancellation; call `leave` before either.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.store.run() }
            group.addTask { await self.history.run() }
            group.addTask { await self.historyReader.run() }
            group.addTask { await self.mirrors.run() }
            group.addTask { await self.alarms.run() }
            group.addTask { await self.inventories.run { self.inputs.continuation.yield(.event(.compared($0))) } }
            group.addTask(executorPreference: thread) {
                // One hint at a time; the store merges those that arrive meanwhile.
                for await _ in self.store.hints { await self.send(.hinted) }
            }
            await withTaskExecutorPreference(thread) { await runLoop() }
            await withTimeout(Self.longestFlush) { await self.history.flush() }
            group.cancelAll()
        }
    }

    package func stop() { inputs.continuation.finish() }

    /// Returns once the node knows what the store holds, or after `limit`.
    package func waitForFirstRead(within limit: Duration) async {
        await withTimeout(limit) { await self.send(.woke) { $0.state.confirmedAt != nil } }
    }

    /// Replaces the apps, and returns once reads show the change.
    package func configure(_ apps: [App]) async {
        table.configure(apps)
        await send(.configured(apps))
    }

    /// Gives up the lease for good, and waits for open calls, at most `callWindow` plus 2 s; reads go on.
    package func leave() async {
        await withTimeout(schedule.callWindow + .seconds(2)) { await self.send(.leave) { $0.hasLeft } }
    }

    /// Carries out an action that needs I/O, and returns the event that answers it.
    func perform(_ action: Action, decidedAt start: Instant) async -> Event {
        switch action {
        case .send(let command):
            do {
                let deadline = clock[start + schedule.commandTimeout]
                let reply = try await store.perform(addingShellState(to: command), before: deadline)
                return .replied(to: command, .success(reply))
            } catch {
                return .replied(to: command, .failure(error))
            }
        case .call(let call):
            let id = call.credentialID
            guard let app = table.app(id.app) else { return .called(id, .notSent(FetchFailure(.appRemoved))) }
            return .called(id, await weChat.fetch(app, call.kind, before: clock[call.deadline]))
        case .probe(let probe):
            let id = probe.credentialID
            guard let app = table.app(id.app) else { return .probed(id, .inconclusive(FetchFailure(.appRemoved))) }
            return .probed(id, await weChat.probe(app, probe.token, before: clock[probe.deadline]))
        case .forward(let forward):
            do {
                return .forwarded(forward, try await peers.send(forward))
            } catch {
                nextForwardWarning.withLock { next in
                    guard now >= next, !Task.isCancelled else { return }
                    next = now + Self.forwardWarningPause
                    logger.log(error)
                }
                return .forwarded(forward, nil)
            }
        case .answer, .publish, .publishAll, .unpublish, .note: preconditionFailure("this action needs no I/O")
        }
    }

    /// Adds to a tick what only the shell knows about this node.
    private func addingShellState(to command: StoreCommand) -> StoreCommand {
        guard case .tick(var tick) = command else { return command }
        tick.member.inventoryDigest = inventories.digest
        // Every heartbeat carries them, and ten thousand apps may have the same alarm.
        var kinds: Set<Alarm.Kind> = []
        tick.member.shellAlarms = table.shellAlarms.filter { $0.credentialID == nil || kinds.insert($0.kind).inserted }
        return .tick(tick)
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

extension NodeService {
    /// Compares the other nodes with this configuration from now on, and clears the alarm about a failed reload.
    package func noteReload(_ configuration: Configuration) {
        inventories.configure(configuration)
        table.setReloadAlarm(nil)
    }

    /// Raises an alarm that lasts until the next `noteReload`.
    package func noteFailedReload(_ failure: ReloadFailure) {
        table.setReloadAlarm(.reloadFailed(state.me.name, failure))
    }

    /// Replaces the alarms about one role's certificates; an empty list clears them.
    package func setCertificateAlarms(_ alarms: [Alarm], for role: CertificateRole) {
        table.setCertificateAlarms(alarms, for: role)
    }
}

extension NodeService: Provider {
    package var now: Instant { clock.now }
    package var state: NodeState { table.node }
    package var snapshot: Snapshot { table.snapshot }
    package var isDraining: Bool { table.isDraining }
    package var inventory: Inventory { inventories.inventory }
    package var inventoryDigest: Fingerprint { inventories.digest }
    package var measurements: Measurements { reporter.measurements.withLock { $0 } }

    package func read(_ id: CredentialID) -> TokenReading { table.read(id) }
    package func owner(of token: Token) -> AppID? { table.owner(of: secret.fingerprint(of: token)) }
    package func noteAddressRefusal(_ failure: FetchFailure?, app: AppID) {
        table.setRefusal(failure?.naming(state.me.name), of: app)
    }

    /// Asks for another token; answers `noLeader` at once if the task is cancelled or the node has stopped.
    package func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer {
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
    package func stepDown() async -> StepDownOutcome {
        let start = clock.now
        if let refusal = table.node.refusalToStepDown(at: start) { return refusal }
        let after = await withTimeout(Self.longestStepDown) { [self] in
            await send(.stepDown) { $0.state.completedStepDown(since: start) != nil }
        }
        return after?.completedStepDown(since: start) ?? .timedOut
    }

    /// The cluster's history, at most a second old.
    package func history(of app: AppID?, limit: Int) async throws(StoreError) -> History {
        try await historyReader.read(of: app, limit: limit)
    }

    package func noteForcedRefresh(of app: AppID, by client: String) {
        let entry = HistoryEntry(.forcedRefresh(client: client), client: client, app: CredentialID(app))
        inputs.continuation.yield(.order(entry))
    }

    package func noteStepDownRequest(by client: String) {
        inputs.continuation.yield(.order(HistoryEntry(.requestedStepDown(client: client), client: client)))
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
