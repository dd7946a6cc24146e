import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Storage
import Synchronization

/// Publishes this node's report, and adds up the whole backlog from the nodes' reports, the roster and Redis.
final class BacklogMonitor: Sendable {
    private struct State {
        /// The last inbox summary that was read successfully.
        var summary = Inbox.Summary()
        var overview = InboxOverview()
        var alarms: [Alarm] = []
        var nextRefresh = ContinuousClock.now
        /// The peers' latest reports, and those of vanished peers until the roster has them.
        var lastSeen: [InboxReport] = []
        var lastRedisLoss = Date(unixMilliseconds: 0)
        var firstRefreshAt: ContinuousClock.Instant?
        var hasPurged = false
        var expiryClock = ExpiryClock()
    }

    /// A refresh visits every queue, so it runs less often the more there are.
    private static let periodPerQueue = Duration.milliseconds(30)
    private static let maxPeriod = Duration.seconds(30)

    private let node: any NodeView
    private let host: any CallbackHost
    private let report: OwnReport
    private let store: EventStore
    private let relay: Relay
    private let section: StatusSection<InboxReport>
    private let state = Mutex(State())

    init(
        node: any NodeView,
        host: any CallbackHost,
        sections: StatusSections,
        report: OwnReport,
        store: EventStore,
        relay: Relay
    ) {
        self.node = node
        self.host = host
        self.report = report
        self.store = store
        self.relay = relay
        section = StatusSection("backlog", in: sections)
    }

    /// The overview as of the last `refresh`.
    var overview: InboxOverview { state.withLock { $0.overview } }

    /// The overview's `eventAlarms`.
    var alarms: [Alarm] { state.withLock { $0.alarms } }

    /// Calls `refresh` if it is time, or if something has happened that must not wait.
    ///
    /// Call this every second.
    func refreshIfDue() async {
        let last = state.withLock { $0 }
        let hasNews = store.diskError != last.overview.diskError || last.overview.redisError != nil
        if .now < last.nextRefresh, !hasNews, last.overview.knowsAllPeers, await followCluster(since: last) { return }
        await refresh()
    }

    /// Updates only the peers' reports, which decide who delivers, and returns false if more than that is needed.
    private func followCluster(since last: State) async -> Bool {
        guard let shared = store.shared else { return true }
        guard report.value.unreachable == section.own?.unreachable, shared.budget.isSuspended == last.hasPurged,
            (try? await shared.lastLoss()) == last.lastRedisLoss
        else { return false }

        let peers = await section.refreshPeers().values.map(\.value)
        let areSameNodes = last.lastSeen.allSatisfy { peers.contains(where: $0.isOfSameInbox) }
        guard areSameNodes, peers.count == last.lastSeen.count else { return false }
        state.withLock { state in
            state.lastSeen = peers
            state.overview.peers = peers
        }
        return true
    }

    /// Drops expired events, and updates the overview, this node's status and the roster.
    ///
    /// - Parameter lag: How far this node's record in the roster may be behind.
    /// - Returns: False if another node changed the roster first, in which case the next call tries again.
    @discardableResult
    func refresh(lag: Duration = InboxRecords.maxLag) async -> Bool {
        let time = state.withLock { $0.expiryClock.time(given: .now, at: .now) }
        report.expireUnreachable()
        await readInbox(at: time)

        var overview = InboxOverview(own: report.value, redis: nil)
        var isSaved = true
        if let shared = store.shared {
            isSaved = await readCluster(into: &overview, through: shared, lag: lag, expiringAt: time)
        }
        overview.diskError = store.diskError
        let alarms = overview.eventAlarms(in: node.directory.value, at: .now)
        let period = isSaved ? min(Self.periodPerQueue * overview.queues.count, Self.maxPeriod) : .zero
        state.withLock { state in
            state.alarms = alarms
            state.nextRefresh = .now + period
            overview.disk = InboxOverview.Usage(bytes: state.summary.bytes, maxBytes: store.inbox.maxBytes)
            overview.damagedAt = state.summary.damagedAt
            state.firstRefreshAt = state.firstRefreshAt ?? .now
            overview.knowsAllPeers = state.firstRefreshAt.map { .now > $0 + Schedule.missingAfter } == true
            state.overview = overview
        }
        return isSaved
    }

    /// Updates this node's report from the inbox.
    private func readInbox(at time: Date) async {
        do throws(StoreError) {
            try await store.inbox.expire(at: time)
            let summary = try await store.inbox.summary()
            state.withLock { $0.summary = summary }
        } catch {
            store.setDiskError(store.diskError ?? error)
        }

        // If Redis is rejecting the script, report that error rather than full queues.
        let fullQueues = store.shared?.recentRejection == nil ? relay.fullQueues : []
        let (summary, loss) = state.withLock { ($0.summary, $0.lastRedisLoss) }
        report.update { $0.update(from: summary, fullQueues: fullQueues, redisLoss: loss, at: .now) }
    }

    /// Adds the other nodes and Redis to the overview, and returns whether the roster is up to date.
    private func readCluster(
        into overview: inout InboxOverview,
        through shared: SharedQueue,
        lag: Duration,
        expiringAt time: Date
    ) async -> Bool {
        let own = report.value
        let peers = await section.refreshPeers().values.map(\.value)
        await renewInboxID(of: own, ifSharedWith: peers)

        var records = InboxRecords(host.backlogs)
        let vanished = state.withLock { $0.lastSeen }.filter { !peers.contains(where: $0.isOfSameInbox) }
        for report in vanished {
            records.recordLastSeen(report)
        }

        do {
            let snapshot = try await readRedis(shared, expiringAt: min(time, Self.earliestExpiry(on: peers)))
            records.recordOwn(own.truncated, lag: lag, at: .now)
            records.update(running: peers + [own], redis: snapshot, at: node.timesOfDay.redis ?? .now)
            overview = InboxOverview(own: own, peers: peers, records: records.records, redis: snapshot)
            overview.redis = InboxOverview.Usage(bytes: snapshot.bytes, maxBytes: shared.budget.eventBytes)
        } catch {
            overview.redisError = error
        }
        store.setRedisReachable(overview.redisError == nil)
        report.update { $0.canUseQueues = overview.redisError == nil }
        section.publish(report.value.truncated)

        let changes = records.changes
        let isSaved = changes.isEmpty ? true : await host.updateBacklogs(changes)
        state.withLock { $0.lastSeen = isSaved ? peers : peers + vanished }
        return isSaved
    }

    /// Takes a snapshot, and schedules a check of the offered rows that it shows to be delivered or lost.
    private func readRedis(
        _ shared: SharedQueue,
        expiringAt time: Date
    ) async throws(StoreError) -> SharedQueue.Snapshot {
        await purgeIfSuspended(shared)
        let snapshot = try await shared.snapshot(at: time)

        let own = report.value
        let offered = own.queues.filter { $0.value.offeredCount > 0 }.keys
        let gone = offered.filter {
            snapshot.queue(of: $0)?.count == 0 || snapshot.hasLost($0, since: own.lastRedisLoss)
        }
        relay.checkSoon(gone)
        state.withLock { $0.lastRedisLoss = snapshot.lastLoss }
        return snapshot
    }

    /// Deletes the queues once per suspension, to free Redis memory for tokens.
    private func purgeIfSuspended(_ shared: SharedQueue) async {
        guard shared.budget.isSuspended else { return state.withLock { $0.hasPurged = false } }
        if !state.withLock({ $0.hasPurged }), (try? await shared.purge()) != nil {
            state.withLock { $0.hasPurged = true }
        }
    }

    /// Nodes cloned from one state directory would pass for one renamed node, so the last by name picks a new id.
    private func renewInboxID(of own: InboxReport, ifSharedWith peers: [InboxReport]) async {
        guard own.inbox != nil, peers.contains(where: { $0.inbox == own.inbox && $0.node < own.node }) else { return }
        try? await store.inbox.renewID()
    }

    /// The moment just before the oldest event that another running node holds would expire.
    ///
    /// Dropping that event from Redis would only make its node offer it again.
    private static func earliestExpiry(on peers: [InboxReport]) -> Date {
        guard let oldest = peers.flatMap(\.queues.values).compactMap(\.oldest).min() else { return .distantFuture }
        return oldest + StoredEvent.maxAge.inSeconds - 1
    }
}
