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
final class MirrorWriter: Sendable {
    private static let checkInterval = Duration.seconds(5)
    private static let retryInterval = Duration.seconds(2)
    private static let timeout = Duration.seconds(2)
    private static let batchSize = 100

    private let table: ReadTable
    private let directory: CurrentDirectory
    private let store: any Store
    private let clock: NodeClock
    private let logger: ThrottledLogger

    /// The apps whose mirrors need to be written.
    private let pending = Mutex<Set<AppID>>([])
    /// Apps whose last write failed.
    ///
    /// They wait here for a retry, so that a key that Redis keeps rejecting does not block the others.
    private let failed = Mutex<Set<AppID>>([])
    private let wakeUps = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    init(table: ReadTable, directory: CurrentDirectory, store: any Store, clock: NodeClock, logger: Logger) {
        self.table = table
        self.directory = directory
        self.store = store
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
        if hasWork, isLeader {
            wakeUps.continuation.yield()
        }
    }

    func updateAll() {
        update(directory.mirroredApps)
    }

    /// Runs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.writePending() }
            group.addTask { await self.checkPeriodically() }
            group.addTask { await self.retryPeriodically() }
        }
    }

    private var isLeader: Bool { table.node.isLeader(at: clock.now) }

    private func writePending() async {
        for await _ in wakeUps.stream {
            while isLeader, !Task.isCancelled {
                let batch = removeBatch()
                if batch.isEmpty { break }
                await write(batch)
            }
        }
    }

    private func checkPeriodically() async {
        while await Task.pause(for: Self.checkInterval) {
            if isLeader {
                updateAll()
            }
        }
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
            failed.withLock { $0.formUnion(batch) }
        }
    }

    /// What an app's keys should hold, or nil to leave them unchanged.
    private func mirror(of app: AppID) -> TokenMirror? {
        guard let keys = directory[app]?.mirrors else { return nil }
        if table.hasTokenForDifferentAccount(app) {
            return TokenMirror(token: nil, timeLeft: .zero, keys: keys)
        }
        // If we have no token, the keys may still hold a good one from the server that we are replacing.
        guard case .token(let reading) = table.read(CredentialID(app)) else { return nil }

        // Keep the full TTL even if the token is in doubt. Otherwise, a program might find no token and fetch its own.
        let credential = reading.credential
        return TokenMirror(token: credential.token, timeLeft: credential.expiresAt - clock.now, keys: keys)
    }
}
