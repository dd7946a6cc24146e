import Alarms
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import Logging
import Storage
import Synchronization
import Threads

/// While this node is the leader, copies tokens to the Redis keys where other programs read them.
///
/// A mirror is written when its token changes. All mirrors are checked after a takeover, after a Redis outage and every
/// five seconds. This repairs keys that other programs have deleted or overwritten, and late writes by a former leader.
/// It also keeps the published expiry in the future while a classic token waits for its renewal.
///
/// Each check also deletes the keys that hold the token of an app that no longer publishes there. Redis records which
/// keys those are, so this works after a restart and on a new leader too.
final class MirrorWriter: Sendable {
    private static let checkInterval = Duration.seconds(5)
    private static let retryInterval = Duration.seconds(2)
    private static let timeout = Duration.seconds(2)
    private static let batchSize = 100

    private let table: ReadTable
    private let directory: CurrentDirectory
    private let store: any Store
    private let board: AlarmBoard
    private let clock: NodeClock
    private let logger: ThrottledLogger

    /// The apps whose mirrors need to be written.
    private let pending = Mutex<Set<AppID>>([])
    /// Apps whose last write failed.
    ///
    /// They wait here for a retry, so that a key that Redis keeps rejecting does not block the others.
    private let failed = Mutex<Set<AppID>>([])
    /// The last error from a write since the previous check.
    private let recentError = Mutex<StoreError?>(nil)
    private let needsCleanup = Atomic(false)
    private let wakeUps = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    init(
        table: ReadTable,
        directory: CurrentDirectory,
        store: any Store,
        board: AlarmBoard,
        clock: NodeClock,
        logger: Logger
    ) {
        self.table = table
        self.directory = directory
        self.store = store
        self.board = board
        self.clock = clock
        self.logger = ThrottledLogger(logger)
    }

    /// Queues the given apps, skipping any without mirrors.
    ///
    /// The loop calls this after every event, even with no apps, so the queue resumes as soon as the node
    /// becomes leader.
    func update(_ ids: some Sequence<AppID>) {
        let mirrored = ids.filter { directory[$0]?.mirrors.isEmpty == false }
        let hasWork = pending.withLock { pending in
            pending.formUnion(mirrored)
            return !pending.isEmpty
        }
        guard isLeader else { return }
        if hasWork || needsCleanup.load(ordering: .relaxed) {
            wakeUps.continuation.yield()
        }
    }

    func updateAll() {
        needsCleanup.store(true, ordering: .relaxed)
        update(directory.mirroredApps)
    }

    /// Runs until the task is cancelled.
    ///
    /// - Parameter knowsAllApps: Whether this node has every app that the other nodes have.
    func run(knowsAllApps: @escaping @Sendable () -> Bool) async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.writePending(knowsAllApps: knowsAllApps) }
            group.addTask { await self.checkPeriodically() }
            group.addTask { await self.retryPeriodically() }
        }
    }

    private var isLeader: Bool { table.node.isLeader(at: clock.now) }

    private func writePending(knowsAllApps: () -> Bool) async {
        for await _ in wakeUps.stream {
            while isLeader, !Task.isCancelled {
                let batch = removeBatch()
                if batch.isEmpty { break }
                await write(batch)
            }
            // Clean up last, so that a key that moves to an app with a token is never empty.
            if isLeader, needsCleanup.exchange(false, ordering: .relaxed) {
                await withdrawObsoleteKeys(includingUnknown: knowsAllApps())
            }
        }
    }

    private func checkPeriodically() async {
        while await Task.pause(for: Self.checkInterval) {
            updateAlarm()
            if isLeader {
                updateAll()
            }
        }
    }

    private func updateAlarm() {
        var alarms: [Alarm] = []
        let error = recentError.withLock { $0.take() }
        // A problem with the whole store has its own alarm.
        if let error, error.rejection != nil, table.node.isStoreWorking {
            alarms = [Alarm(.mirrorWriteFailed, message: .mirrorWriteFailed(cause: error.message))]
            alarms[0].isRelayed = true
        }
        board.set(shared: alarms, from: "mirrors")
    }

    private func retryPeriodically() async {
        while await Task.pause(for: Self.retryInterval) {
            let ids = failed.withLock { failed in
                let ids = failed
                failed = []
                return ids
            }
            update(ids)
        }
    }

    private func removeBatch() -> [AppID] {
        pending.withLock { pending in
            let batch = Array(pending.prefix(Self.batchSize))
            pending.subtract(batch)
            return batch
        }
    }

    private func write(_ batch: [AppID]) async {
        let mirrors = batch.compactMap(mirror)
        guard !mirrors.isEmpty else { return }

        do {
            try await store.mirror(mirrors, before: .now + Self.timeout)
        } catch {
            logger.log(.mirrorWriteFailed(cause: error.message))
            recentError.withLock { $0 = error }
            failed.withLock { $0.formUnion(batch) }
        }
    }

    /// Deletes the keys that now belong to another app, and optionally those that belong to none.
    ///
    /// A key that we do not know may have just been added on other nodes, and programs may depend on it.
    private func withdrawObsoleteKeys(includingUnknown: Bool) async {
        var owners: [String: AppID] = [:]
        for app in directory.value.configuration.apps {
            for key in app.mirrors {
                owners[key.name] = app.id
            }
        }
        do {
            try await store.withdrawMirrors(before: .now + Self.timeout) { [owners] key, writtenFor in
                guard let owner = owners[key] else { return includingUnknown }
                return owner != writtenFor
            }
        } catch {
            // This also runs in clusters that have never used `publish`, where the warning would be confusing.
            if !owners.isEmpty {
                logger.log(.mirrorWriteFailed(cause: error.message))
            }
        }
    }

    /// What an app's keys should hold, or nil to leave them unchanged.
    private func mirror(of app: AppID) -> TokenMirror? {
        guard let keys = directory[app]?.mirrors else { return nil }
        if table.hasTokenForDifferentAccount(app) {
            return TokenMirror(of: app, token: nil, timeLeft: .zero, expiresIn: .zero, keys: keys)
        }
        // If we have no token, the keys may still hold a good one from the server that we are replacing.
        guard case .token(let reading) = table.read(CredentialID(app)) else { return nil }

        // A program that finds no token, or an expired one, may fetch its own. So the keys last for the token's whole
        // lifetime, and only its death shortens the published expiry.
        let now = clock.now
        return TokenMirror(
            of: app,
            token: reading.credential.token,
            timeLeft: reading.credential.expiresAt - now,
            expiresIn: reading.earliestPlannedEnd - now,
            keys: keys
        )
    }
}
