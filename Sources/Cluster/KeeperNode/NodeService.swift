package import Alarms
import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry
package import KeeperStore
package import Localization
package import Logging
package import Storage
import Synchronization
import Threads
import WeChatAPI

/// A running node: the loop around `Node`, and the background work for history, mirrors and alarms.
///
/// Reads are served from the `ReadTable` on the caller's thread. Only requests that change something reach the loop,
/// through its `LoopInbox`.
package final class NodeService: Sendable {
    static let stepDownTimeout = Duration.seconds(8)
    /// Extra time, after the last calls end, to store their results and leave the cluster.
    private static let leaveMargin = Duration.seconds(2)
    private static let historyFlushTimeout = Duration.seconds(1)
    /// Short, because an operator may be moving the lease off a node whose disk hangs.
    private static let recordTimeout = Duration.seconds(1)

    package let keyring: Keyring
    package let directory: CurrentDirectory
    package let outcomes = OutcomeLedger()
    package let callWatch = CallWatch()
    package let sections: StatusSections
    /// The loop has a thread of its own, so that a busy cooperative pool cannot make the node lose its lease.
    let thread = TaskThread()

    private let name: NodeName
    private let schedule: Schedule
    private let store: any Store
    private let weChat: WeChatAPI
    private let registrar: Registrar
    private let changes: ChangeCoordinator
    private let fileAuditor: FileAuditor
    private let puller: PeerPuller
    private let clock = NodeClock()
    private let inbox = LoopInbox()
    private let alarms: NodeAlarms
    private let processDetails: ProcessDetails
    private let ownStatus: OwnStatus
    private let peers: PeerClient
    private let table: ReadTable
    private let reporter: Reporter
    private let logger: Logger
    private let historyWriter: HistoryWriter
    private let historyReader: HistoryReader
    private let mirrors: MirrorWriter
    private let memberMonitor: MemberMonitor
    private let alarmMonitor: AlarmMonitor
    /// `run` moves the loop out of here.
    ///
    /// A second reference would keep a copy of every app's initial state alive.
    private let unstartedLoop: Mutex<NodeLoop?>

    /// Creates a node with the registrar's configuration, but does not start it.
    ///
    /// `maxForwards` limits the open connections for forwarded reports, forced refreshes and lookups.
    package init(
        registrar: Registrar,
        store: any Store,
        roster: RosterStore,
        notifications: EncryptedFile,
        holders: EncryptedFile,
        keyring: Keyring,
        version: String,
        maxForwards: Int,
        logger: Logger
    ) {
        let initial = registrar.state
        let configuration = initial.directory.configuration
        self.keyring = keyring
        self.store = store
        self.logger = logger
        self.registrar = registrar
        name = configuration.node.id
        schedule = configuration.schedule
        weChat = WeChatAPI(WeChatRoute(configuration))
        processDetails = ProcessDetails(version: version, lastFetch: weChat.lastFetch)

        let node = Self.makeNode(configuration, file: initial.registry.file)
        let isSingleNode = configuration.cluster == nil
        directory = CurrentDirectory(initial.directory) { registrar.tenures }
        table = ReadTable(node.snapshot, overlap: schedule.overlap, clock: clock)
        table.describe(initial.directory)

        peers = PeerClient(
            keyring: keyring,
            cluster: configuration.clusterName,
            caFile: configuration.node.peersCA,
            maxForwards: maxForwards
        )
        sections = StatusSections(peers: { [table] in table.node.reportingPeers }, fetch: peers.section)
        alarms = NodeAlarms(sections: sections, table: table, directory: directory, clock: clock)
        historyWriter = HistoryWriter(store: store, registrar: registrar, logger: logger)
        historyReader = HistoryReader(store: store, registrar: registrar)
        reporter = Reporter(
            node: name,
            isSingleNode: isSingleNode,
            directory: directory,
            history: historyWriter,
            logger: logger
        )
        mirrors = MirrorWriter(
            table: table,
            directory: directory,
            store: store,
            board: alarms.board,
            clock: clock,
            logger: logger
        )
        memberMonitor = MemberMonitor(
            store: roster,
            table: table,
            inbox: inbox,
            reporter: reporter,
            board: alarms.board,
            processDetails: processDetails,
            clock: clock
        )
        ownStatus = OwnStatus(table: table, registrar: registrar, sections: sections, processDetails: processDetails)
        alarmMonitor = AlarmMonitor(
            alarms: alarms,
            sections: sections,
            file: notifications,
            table: table,
            directory: directory,
            clock: clock,
            logger: logger
        )

        fileAuditor = FileAuditor(registrar: registrar, reporter: reporter, saved: holders)
        puller = PeerPuller(registrar: registrar, peers: peers, table: table)
        changes = ChangeCoordinator(
            registrar: registrar,
            weChat: weChat,
            weChatTimeout: schedule.callTimeout,
            peers: peers,
            puller: puller,
            table: table,
            inbox: inbox,
            reporter: reporter,
            members: memberMonitor,
            clock: clock
        )
        let performer = ActionPerformer(
            store: store,
            weChat: weChat,
            peers: peers,
            directory: directory,
            ownStatus: ownStatus,
            alarms: alarms,
            schedule: schedule,
            clock: clock,
            forwardLogger: ThrottledLogger(logger)
        )
        let loop = NodeLoop(
            node: node,
            inbox: inbox,
            callWatch: callWatch,
            table: table,
            directory: directory,
            performer: performer,
            reporter: reporter,
            mirrors: mirrors,
            clock: clock,
            eventLoop: thread.loop
        )
        unstartedLoop = Mutex(loop)
    }

    // MARK: Starting and stopping

    /// Runs the node and its store until `stop` is called or the task is cancelled.
    ///
    /// Call this only once, and call `leave` before stopping or cancelling it.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.store.run() }
            group.addTask { await self.registrar.run(apply: self.apply) }
            group.addTask { await self.puller.run() }
            group.addTask { await self.watchRegistry() }
            group.addTask { await self.historyWriter.run() }
            group.addTask { await self.historyReader.importChanges() }
            group.addTask { await self.mirrors.run(knowsAllApps: self.knowsAllApps) }
            group.addTask { await self.memberMonitor.run() }
            group.addTask { await self.alarmMonitor.run() }
            group.addTask { await self.alarms.watchDNS() }
            group.addTask { await self.watchOutcomes() }
            group.addTask(executorPreference: thread) { await self.relayHints() }

            await withTaskExecutorPreference(thread) { await runLoop() }

            await withTimeout(Self.historyFlushTimeout) { await self.historyWriter.flush() }
            if let error = await registrar.close() {
                logger.log(error.diskMessage)
            }
            group.cancelAll()
        }
    }

    /// Waits until the node has read the store, or until `timeout` passes without a reply.
    ///
    /// It then loads the apps and clients, from the other nodes too. That step has its own timeout.
    package func waitForFirstRead(within timeout: Duration) async {
        let state = await withTimeout(timeout) {
            await self.inbox.send(.woke, until: { $0.state.confirmedAt != nil })
        }
        // Until that read, the other nodes did not know about this one, so they did not notify it of changes.
        if state != nil {
            await registrar.synchronize()
            await memberMonitor.synchronize()
        }
        // Even if Redis works, a peer may have a revocation that it could not write there.
        await puller.pullAtStart()
        let file = registrar.state.registry.file.configuration
        await fileAuditor.audit(file, storeTime: memberMonitor.storeTime, store: registrar.importRecords)
    }

    /// Releases the lease permanently, and waits up to `callWindow` plus two seconds for open calls.
    ///
    /// The node keeps serving reads.
    package func leave() async {
        await withTimeout(schedule.callWindow + Self.leaveMargin) {
            await self.inbox.send(.leave)
            // Record the stop before waiting, or a second signal would make it look like a crash.
            await self.memberMonitor.synchronize()
            return await self.inbox.send(.woke, until: \.hasLeft)
        }
    }

    /// Makes `run` return.
    ///
    /// It first spends up to a second writing any remaining history entries.
    package func stop() {
        inbox.close()
    }

    // MARK: Reloading

    /// Replaces the file's apps and clients, and returns once reads show the change.
    package func reload(_ configuration: Configuration) async {
        await fileAuditor.audit(configuration, storeTime: memberMonitor.storeTime) { records in
            await registrar.reload(configuration, recording: records)
        }
        processDetails.recordReload()
    }

    /// Sets what this node's heartbeats say about its cluster secrets.
    func announce(_ secrets: SecretUse) {
        processDetails.record(secrets)
    }

    // MARK: Details

    private static func makeNode(_ configuration: Configuration, file: Directory) -> Node {
        var me = Member(
            name: configuration.node.id,
            incarnation: .random(in: 1 ... .max),
            address: configuration.node.advertise.text
        )
        me.inventoryDigest = file.configuration.inventoryDigest
        return Node(
            me: me,
            apps: configuration.apps.compactMap(\.spec),
            schedule: configuration.schedule,
            isSingleNode: configuration.cluster == nil,
            seed: .random(in: 0 ... .max),
            fingerprint: \.fingerprint
        )
    }

    /// Runs the loop on the task's preferred executor.
    ///
    /// Without `@concurrent`, it would stay on the caller's executor.
    @concurrent private func runLoop() async {
        var loop = unstartedLoop.withLock { $0 }
        unstartedLoop.withLock { $0 = nil }
        await loop?.run()
    }

    /// Passes hints to the loop one at a time, so that the store can coalesce any that arrive in the meantime.
    private func relayHints() async {
        for await _ in store.hints {
            await inbox.send(.hintReceived)
        }
    }

    private func apply(_ update: Registrar.Update) async {
        let apps = update.directory.configuration.apps.compactMap(\.spec)
        guard let changed = update.changedApps else {
            let digest = update.file.configuration.inventoryDigest
            await inbox.send(.reloaded(apps, inventoryDigest: digest), with: update.directory)
            return
        }
        let affectsOnlyClients = changed.isEmpty
        await inbox.send(affectsOnlyClients ? .woke : .configured(apps, changed: changed), with: update.directory)
    }

    /// Whether this node has the latest run-time apps, and the same configuration file as its peers.
    private func knowsAllApps() -> Bool {
        guard registrar.state.storeError == nil else { return false }
        return table.node.differingPeers.isEmpty
    }

    private func watchRegistry() async {
        await RegistryMonitor(registrar: registrar, table: table, board: alarms.board).run()
    }

    private func watchOutcomes() async {
        let monitor = OutcomeMonitor(
            node: name,
            ledger: outcomes,
            section: StatusSection("outcomes", in: sections),
            directory: directory,
            board: alarms.board
        )
        await monitor.run()
    }
}

extension NodeService: NodeAPI {
    package var now: Instant { clock.now }
    package var state: NodeState { table.node }
    package var snapshot: Snapshot { table.snapshot }
    package var alarmBoard: AlarmBoard { alarms.board }
    package var isDraining: Bool { table.isDraining }
    package var isReady: Bool { table.isReady }
    package var measurements: NodeMetrics { reporter.measurements.withLock { $0 } }

    package var registryState: Registrar.State { registrar.state }

    package var timesOfDay: TimesOfDay {
        var times = TimesOfDay(own: .now, weChat: weChat.clock.now)
        if directory.value.configuration.cluster != nil {
            times.redis = Date(timeIntervalSince1970: memberMonitor.storeTime.sinceOrigin.inSeconds)
        }
        return times
    }

    package var me: Member {
        let state = table.node
        var me = ownStatus.completing(state.me)
        // Only the loop updates the readiness, so it cannot report that it is stuck.
        me.isReady = me.isReady && clock.now - state.lastEventAt < Schedule.stuckAfter
        return me
    }

    package func alarms(in snapshot: Snapshot) -> AlarmList {
        alarms.list(in: snapshot)
    }

    package func read(_ id: CredentialID) -> TokenReading {
        table.read(id)
    }

    package func owner(of token: Token) -> AppID? {
        table.owner(of: token.fingerprint)
    }

    package func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshResponse {
        let start = clock.now
        let response = await inbox.refresh(request, isForwarded: isForwarded)

        // A forwarded request is counted by the node that first received it.
        if !isForwarded {
            reporter.measurements.withLock { $0.countRefreshWait(clock.now - start) }
        }
        return response ?? .noLeader
    }

    package func nudge(_ app: AppID) {
        inbox.post(.refresh(RefreshRequest(app: app, reason: .nudge), isForwarded: false, caller: nil))
    }

    package func recordAddressRejection(_ failure: FetchFailure?, app: AppID) {
        alarms.setAddressRejection(failure?.naming(name), of: app)
        if failure != nil {
            callWatch.addressWasRejected(for: app)
        }
    }

    package func recordDiskCheck(isWritable: Bool) {
        inbox.post(.event(.diskChecked(isWritable: isWritable)))
    }

    package func recordKeyUses(areSaved: Bool) {
        processDetails.recordKeyUses(areSaved: areSaved)
    }

    package func history(matching query: HistoryQuery) async -> History {
        await historyReader.read(query)
    }

    package func stepDown(to successor: NodeName? = nil, for author: HistoryEntry.Author) async -> StepDownOutcome {
        if table.node.stepDownRejection(to: successor, at: clock.now) == .noPeer {
            await inbox.refreshPeers(now: clock.now)
        }

        let start = clock.now
        if let rejection = table.node.stepDownRejection(to: successor, at: start) { return rejection }

        record(HistoryEntry(.requestedStepDown(client: author.client), by: author))
        let event = successor.map(Event.handOver) ?? .stepDown
        let stateAfterHandover = await withTimeout(Self.stepDownTimeout) {
            await self.inbox.send(event, until: { $0.state.completedStepDown(since: start) != nil })
        }
        await waitForRecords()
        return stateAfterHandover?.completedStepDown(since: start) ?? .timedOut
    }

    package func askToStepDown(
        _ leader: Member,
        to successor: NodeName?,
        for author: HistoryEntry.Author
    ) async throws(Message) -> StepDownOutcome {
        try await peers.askToStepDown(leader, to: successor, for: author)
    }

    package func testFetches() async -> FetchTest? {
        guard table.node.isLeader(at: clock.now) else { return nil }
        let apps = directory.value.configuration.apps
        return await FetchTest(on: name, of: apps, at: weChat, callTimeout: schedule.callTimeout)
    }

    package func askToTestFetches(_ leader: Member) async throws(Message) -> FetchTest? {
        try await peers.askToTestFetches(leader)
    }

    package var backlogs: [NodeName: Roster.Backlog] { memberMonitor.backlogs }

    package func updateBacklogs(_ edited: [NodeName: Roster.Backlog]) async -> Bool {
        await memberMonitor.update(edited)
    }

    package func askToDiscardEvents(of subscriber: Subscriber.ID, at peer: Member) async -> Int? {
        await peers.discardEvents(of: subscriber, at: peer)
    }

    package func removeMember(_ name: NodeName, isForced: Bool) async throws(RemovalRejection) -> MemberStatus {
        try await memberMonitor.remove(name, isForced: isForced)
    }

    package func make(_ request: ChangeRequest) async throws(ChangeRejection) -> ChangeReceipt {
        try await changes.make(request)
    }

    package func end(_ session: ConsoleSession) async -> [NodeName] {
        await changes.end(session)
    }

    package func catchUp(with header: RegistryEntry.Header, from sender: NodeName?) async -> Bool {
        await puller.catchUp(with: header, from: sender)
    }

    package func sendTestAlarm() async -> Webhook.Delivery? {
        await alarmMonitor.sendTest()
    }

    package func record(_ entry: HistoryEntry) {
        inbox.post(.operatorRequest(entry))
    }

    package func waitForRecords() async {
        await withTimeout(Self.recordTimeout) {
            // The loop handles its inputs in order, so after this event, the registrar has all earlier entries.
            await self.inbox.send(.woke)
            return await self.registrar.waitForRecords()
        }
    }
}
