import Basics
import KeeperCore
import KeeperMessages
import KeeperStore
import Logging
import Synchronization

/// While the node leads, copies tokens to the Redis keys where other programs read them.
///
/// A mirror is written when its token changes. All of them are checked after a takeover, after trouble with Redis and
/// every five seconds, which repairs what other programs delete or overwrite, and a late write by a former leader.
final class MirrorWriter: Sendable {
    private static let period = Duration.seconds(5)
    private static let warningPause = Duration.seconds(60)
    private static let timeout = Duration.seconds(2)
    private static let retryPause = Duration.seconds(2)
    private static let batchSize = 100

    private let pending = Mutex<Set<AppID>>([])
    private let failed = Mutex<Set<AppID>>([])
    private let wakeUps = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    private let table: ReadTable
    private let store: any Store
    private let clock: NodeClock
    private let logger: Logger

    init(table: ReadTable, store: any Store, clock: NodeClock, logger: Logger) {
        (self.table, self.store, self.clock, self.logger) = (table, store, clock, logger)
    }

    /// Adds apps to the queue; the loop calls this after every event, so a queue resumes as soon as the node leads.
    func update(_ apps: some Sequence<AppID>) {
        let mirrored = apps.filter { table.app($0)?.mirrors.isEmpty == false }
        let hasWork = pending.withLock { pending in
            pending.formUnion(mirrored)
            return !pending.isEmpty
        }
        if hasWork, isLeader { wakeUps.continuation.yield() }
    }

    func updateAll() { update(table.apps.lazy.filter { !$0.mirrors.isEmpty }.map(\.id)) }

    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                while (try? await Task.sleep(for: Self.period)) != nil {
                    if self.isLeader { self.updateAll() }
                }
            }
            group.addTask {
                while (try? await Task.sleep(for: Self.retryPause)) != nil {
                    self.update(self.failed.withLock { exchange(&$0, with: []) })
                }
            }
            var nextWarning = Instant.origin
            for await _ in wakeUps.stream {
                while isLeader, !Task.isCancelled, let batch = nextBatch() {
                    do throws(StoreError) {
                        let mirrors = batch.compactMap(mirror)
                        if !mirrors.isEmpty { try await store.mirror(mirrors, before: .now + Self.timeout) }
                    } catch {
                        if clock.now >= nextWarning {
                            logger.log(.mirrorUnwritten(cause: error.message))
                            nextWarning = clock.now + Self.warningPause
                        }
                        // Set aside, so that a key that Redis keeps refusing does not hold up the others.
                        failed.withLock { $0.formUnion(batch) }
                    }
                }
            }
        }
    }

    private var isLeader: Bool { table.node.isLeader(at: clock.now) }

    private func nextBatch() -> [AppID]? {
        pending.withLock { pending in
            let batch = Array(pending.prefix(Self.batchSize))
            pending.subtract(batch)
            return batch.isEmpty ? nil : batch
        }
    }

    /// Doubt does not shorten a mirror's life: a program that finds no token fetches its own, which is worse.
    private func mirror(of app: AppID) -> TokenMirror? {
        guard let keys = table.app(app)?.mirrors else { return nil }
        if table.hasTokenOfAnotherAccount(app) { return TokenMirror(token: nil, timeLeft: .zero, keys: keys) }
        // Otherwise the keys stay as they are: they may still hold the token of a server that we are replacing.
        guard case .token(let reading) = table.read(CredentialID(app)) else { return nil }
        return TokenMirror(
            token: reading.credential.token,
            timeLeft: reading.credential.expiresAt - clock.now,
            keys: keys
        )
    }
}
