package import Alarms
import Basics
import FoundationEssentials
package import HTTPServer
package import KeeperConfiguration
package import KeeperCore
package import KeeperNode
import Localization
package import Logging
package import Storage
import Threads

/// Stores pushes from WeChat and delivers them to subscribers at least once.
///
/// It connects the parts and runs their background work. On any node, `PushAcceptor` takes pushes in, `EventStore` keeps
/// them, and `Dispatcher` and `PullQueues` hand them out.
package final class EventBroker: Sendable {
    private static let roundPeriod = Duration.seconds(1)

    let keyUses: CallbackKeyTracker
    let acceptor: PushAcceptor
    let pullQueues: PullQueues
    private let node: any NodeView
    private let host: any CallbackHost
    private let name: NodeName
    private let logger: Logger
    private let directory: CurrentDirectory
    private let keyring: Keyring
    private let store: EventStore
    private let relay: Relay
    private let monitor: BacklogMonitor
    private let discarder: BacklogDiscarder
    private let sender: PushSender
    private let dispatcher: Dispatcher
    private let report: OwnReport
    private let health: InboxHealth

    /// Creates a broker.
    ///
    /// It can store pushes immediately, but delivers nothing until `run` is called.
    /// - Parameters:
    ///   - folder: Where the inbox is kept.
    ///   - queue: Nil on a single node.
    ///   - keyring: Encrypts events. Its secondary secrets decrypt older events.
    ///   - maxDeliveries: How many requests to subscribers may be open at once. Half of them are for replies.
    ///   - recorder: Where replies are counted.
    package init(
        node: any NodeView,
        host: any CallbackHost,
        sections: StatusSections,
        alarmBoard: AlarmBoard,
        folder: String,
        queue: SharedQueue?,
        keyring: Keyring,
        maxDeliveries: Int,
        recorder: RequestRecorder,
        logger: Logger
    ) {
        let directory = node.directory
        let settings = directory.value.configuration.node
        let inbox = Inbox(folder: folder, maxBytes: settings.inboxSize)
        self.node = node
        self.host = host
        self.directory = directory
        self.logger = logger
        name = settings.id
        keyUses = CallbackKeyTracker(directory: directory)
        report = OwnReport(node: name)
        // Derive the key without the cluster name, so that the backlog survives a rename.
        let keyring = keyring.derived(for: "events")
        self.keyring = keyring
        store = EventStore(inbox: inbox, shared: queue, keyring: keyring, directory: directory)
        relay = Relay(store: store, directory: directory)
        monitor = BacklogMonitor(node: node, host: host, sections: sections, report: report, store: store, relay: relay)
        discarder = BacklogDiscarder(node: node, host: host, store: store, relay: relay, monitor: monitor)
        sender = PushSender(maxDeliveries: maxDeliveries, logger: ThrottledLogger(logger))

        let half = maxDeliveries / 2
        dispatcher = Dispatcher(
            store: store,
            report: report,
            directory: directory,
            keyring: keyring,
            sender: sender,
            maxRequests: half
        )
        acceptor = PushAcceptor(
            store: store,
            keyring: keyring,
            sender: sender,
            dispatcher: dispatcher,
            report: report,
            recorder: recorder,
            maxReplies: half
        )
        pullQueues = PullQueues(store: store, keyring: keyring, dispatcher: dispatcher, report: report)
        health = InboxHealth(
            node: node,
            host: host,
            alarmBoard: alarmBoard,
            store: store,
            monitor: monitor,
            keyUses: keyUses,
            logger: logger
        )
    }

    /// Delivers events and monitors the backlog until the task is cancelled, and then closes the stores.
    ///
    /// A node that has never had a subscriber or a push touches neither Redis nor the disk.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.dispatcher.run(currentContext: self.deliveryContext) }
            group.addTask { await self.startDeliveriesOnceInUse() }
            if store.shared != nil {
                group.addTask { await self.everySecond(self.subscribeToHints) }
            }
            if isInUse {
                group.addTask { try? await self.store.reencryptInbox() }
            }
            group.addTask { await self.everySecond(self.store.renewClaims) }
            group.addTask { await self.health.monitorDisk() }
            group.addTask { await self.everySecond(self.reconcile) }
            group.addTask { await self.everySecond(self.refreshBacklog) }
            group.addTask { await self.health.monitorAlarms() }
            group.addTask { await self.acceptor.run() }
        }
        await store.inbox.close()
        await store.shared?.close()
    }

    /// Prepares for shutdown by offering pending events to Redis and waiting for in-flight deliveries.
    ///
    /// Deliveries that outlast `timeout` are aborted and retried later.
    package func finish(within timeout: Duration) async {
        dispatcher.post(.stopping)
        guard isInUse else { return }

        await withTimeout(timeout) {
            await self.reconcile()
            while !self.sender.isIdle, await Task.pause(for: Lane.pollPeriod) {}
        }
        guard store.shared != nil else { return }
        for _ in 1...InboxRecords.maxAttempts {
            if await monitor.refresh(lag: .zero) { break }
        }
        let count = overview.redisError == nil ? report.value.unqueuedCount : overview.unqueuedCount
        if count > 0 {
            logger.log(.eventsLeftOnDisk(count: count))
        }
    }

    private func deliveryContext() -> DeliveryScheduler.Context {
        DeliveryScheduler.Context(
            directory: directory.value,
            duty: duty,
            hasRedis: store.shared != nil,
            hasWaitingFetches: pullQueues.hasWaitingFetches,
            now: .now
        )
    }

    private var duty: DeliveryDuty {
        let state = node.state
        let leader = state.leader(at: node.now)?.name
        var candidates = overview.deliveringPeers(leader: leader, upNodes: Set(state.view.peers.map(\.name)))
        candidates[name] = node.isDraining ? nil : report.value.unreachable
        return DeliveryDuty(node: name, leader: leader, candidates: candidates)
    }

    /// Whether this node has ever had a subscriber, a push, or keys whose use it must report.
    ///
    /// Events must still be reported and expired after the last subscriber is removed.
    private var isInUse: Bool {
        if !directory.value.subscribers.isEmpty || !keyUses.reported.isEmpty {
            store.markInUse()
        }
        return store.isInUse
    }

    // MARK: Operators

    /// The number of delivery attempts on this node, by outcome.
    package var deliveryCounts: [String: Int] { sender.counts }

    /// The latest overview (see `BacklogMonitor.refreshIfDue`).
    package var overview: InboxOverview { monitor.overview }

    /// Returns the subscribers whose events are still on a node or in Redis, including removed ones.
    package func backlogs() async -> Set<Subscriber.ID> {
        guard isInUse || !host.backlogs.isEmpty else { return [] }
        await monitor.refresh()
        return overview.subscribersWithEvents
    }

    /// Returns the cluster's last 100 events, newest first.
    ///
    /// Falls back to this node's events if Redis is unavailable.
    package func recentEvents() async -> [EventNote] {
        guard isInUse else { return [] }
        var notes = try? await store.acceptingQueue?.recentNotes()
        if notes == nil {
            notes = try? await store.inbox.recentNotes()
        }
        return notes?.compactMap(keyring.decryptNote) ?? []
    }

    /// Schedules an immediate retry for a subscriber's events, both on this node's disk and in Redis.
    package func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try await store.inbox.retryNow(subscriber)
        dispatcher.post(.retryRequested(subscriber))
        try await store.shared?.retryNow(subscriber)
    }

    /// Deletes a subscriber's events on every running node and in Redis, within a few seconds.
    /// - Throws: If Redis is unavailable.
    package func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> DiscardResult {
        try await discarder.discard(subscriber)
    }

    /// Does this node's part in another node's `discard`.
    package var discardOwnEvents: PeerResponder.DiscardEvents { relay.discard }

    /// Re-encrypts the events in Redis and on this node's disk, and erases their old ciphertexts from the disk.
    ///
    /// `sweep` is nil on a single node.
    package func reencrypt(in sweep: RedisSweep?) async throws(StoreError) {
        guard isInUse else { return }
        if let sweep {
            try await store.shared?.reencrypt(with: keyring, in: sweep)
        }
        try await store.reencryptInbox()
        try await store.inbox.eraseDeletedData()
    }

    // MARK: Background work

    private func everySecond(_ work: () async -> Void) async {
        repeat {
            if isInUse {
                await work()
            }
        } while await Task.pause(untilNext: Self.roundPeriod)
    }

    private func startDeliveriesOnceInUse() async {
        while !isInUse {
            guard await Task.pause(untilNext: Self.roundPeriod) else { return }
        }
        dispatcher.post(.started)
    }

    /// Without the subscription, events from other nodes only wait for the next slow poll, so errors are ignored.
    private func subscribeToHints() async {
        try? await store.reachableQueue?.subscribeToHints { [dispatcher] in dispatcher.post(.queued) }
    }

    private func refreshBacklog() async {
        report.update { $0.keyUses = keyUses.reported }
        await monitor.refreshIfDue()
        for use in overview.peers.flatMap(\.keyUses) {
            keyUses.merge(use)
        }
    }

    private func reconcile() async {
        // Read the directory first, because the tenures are never older than it.
        let current = directory.value
        let room = WaitingRoom(
            inbox: store.inbox,
            keyring: keyring,
            tenures: directory.tenures(),
            times: node.timesOfDay
        )
        try? await room.handOver(to: current)
        await relay.reconcile(unreadable: overview.subscribersWithUnreadableEvents(at: .now))
    }
}
