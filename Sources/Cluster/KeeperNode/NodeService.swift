import Alarms
import Basics
package import KeeperConfiguration
import KeeperCore
package import KeeperRegistry
package import KeeperStore
import Localization
package import Logging
package import Storage
import Synchronization
import Threads
import WeChatAPI

/// Builds a node, and starts and stops it: the loop around `Node`, and the work for history, mirrors and alarms.
///
/// The rest of the program uses the node through its `parts`.
package final class NodeService: Sendable {
    /// Extra time, after the last calls end, to store their results and leave the cluster.
    private static let leaveMargin = Duration.seconds(2)
    private static let historyFlushTimeout = Duration.seconds(1)

    package let parts: NodeParts
    /// The loop has a thread of its own, so that a busy cooperative pool cannot make the node lose its lease.
    let thread = TaskThread()

    private let schedule: Schedule
    private let store: any Store
    private let registrar: Registrar
    private let fileAuditor: FileAuditor
    private let puller: PeerPuller
    private let clock = NodeClock()
    private let inbox = LoopInbox()
    private let alarms: NodeAlarms
    private let table: ReadTable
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
        self.store = store
        self.logger = logger
        self.registrar = registrar
        let name = configuration.node.id
        schedule = configuration.schedule
        let weChat = WeChatAPI(WeChatRoute(configuration))
        let processDetails = ProcessDetails(version: version, lastFetch: weChat.lastFetch)

        let node = Self.makeNode(configuration, file: initial.registry.file)
        let isSingleNode = configuration.cluster == nil
        let directory = CurrentDirectory(initial.directory) { registrar.tenures }
        table = ReadTable(node.snapshot, overlap: schedule.overlap, clock: clock)
        table.describe(initial.directory)

        let peers = PeerClient(
            keyring: keyring,
            cluster: configuration.clusterName,
            caFile: configuration.node.peersCA,
            maxForwards: maxForwards
        )
        let sections = StatusSections(peers: { [table] in table.node.reportingPeers }, fetch: peers.section)
        alarms = NodeAlarms(sections: sections, table: table, directory: directory, clock: clock)
        let callWatch = CallWatch(setAddressAlarm: alarms.setAddressRejection)
        historyWriter = HistoryWriter(store: store, registrar: registrar, logger: logger)
        historyReader = HistoryReader(store: store, registrar: registrar)
        let reporter = Reporter(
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
        let ownStatus = OwnStatus(
            table: table,
            registrar: registrar,
            sections: sections,
            processDetails: processDetails
        )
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
        let changes = ChangeCoordinator(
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

        let view = LiveNodeView(
            directory: directory,
            registrar: registrar,
            table: table,
            ownStatus: ownStatus,
            members: memberMonitor,
            weChat: weChat,
            clock: clock
        )
        let auditor = LiveAuditor(inbox: inbox, registrar: registrar)
        let operations = LiveOperations(
            node: view,
            inbox: inbox,
            auditor: auditor,
            peers: peers,
            members: memberMonitor,
            alarmMonitor: alarmMonitor,
            weChat: weChat,
            weChatTimeout: schedule.callTimeout
        )
        parts = NodeParts(
            view: view,
            tokens: LiveTokenSource(table: table, inbox: inbox, reporter: reporter, clock: clock),
            diagnostics: LiveDiagnostics(reporter: reporter, nodeAlarms: alarms, historyReader: historyReader),
            operations: operations,
            auditor: auditor,
            editor: changes,
            callbackHost: LiveCallbackHost(members: memberMonitor, peers: peers, inbox: inbox),
            keyring: keyring,
            sections: sections,
            alarmBoard: alarms.board,
            outcomes: OutcomeLedger(),
            callWatch: callWatch,
            processDetails: processDetails
        )
    }

    // MARK: Starting and stopping

    /// Runs the node and its store until `stop` is called or the task is cancelled.
    ///
    /// Call this only once, and call `leave` before stopping or cancelling it.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.store.run() }
            group.addTask { await self.registrar.run(on: self.inbox) }
            group.addTask { await self.puller.run() }
            group.addTask { await self.watchRegistry() }
            group.addTask { await self.historyWriter.run() }
            group.addTask { await self.importLegacyChanges() }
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
        parts.processDetails.recordReload()
    }

    // MARK: Details

    private static func makeNode(_ configuration: Configuration, file: Directory) -> Node {
        var me = NodeStatus(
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

    /// Whether this node has the latest run-time apps, and the same configuration file as its peers.
    private func knowsAllApps() -> Bool {
        guard registrar.state.storeError == nil else { return false }
        return table.node.differingPeers.isEmpty
    }

    private func importLegacyChanges() async {
        await LegacyChanges(history: historyReader, registrar: registrar).copyToAuditTrail()
    }

    private func watchRegistry() async {
        await RegistryMonitor(registrar: registrar, table: table, board: alarms.board).run()
    }

    private func watchOutcomes() async {
        let monitor = OutcomeMonitor(
            node: table.node.me.name,
            ledger: parts.outcomes,
            section: StatusSection("outcomes", in: parts.sections),
            directory: parts.view.directory,
            board: alarms.board
        )
        await monitor.run()
    }
}
