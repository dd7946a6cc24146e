import Basics
package import Certificates
package import KeeperCore
package import Logging
package import RedisClient
package import Storage
import Threads

/// The Redis-backed store that a cluster uses.
///
/// It runs `scripts.lua` on a single server, at a fixed address or discovered through Sentinel or Redis Cluster.
///
/// `ScriptRunner` executes the commands. This type runs the background tasks and converts errors to `StoreError`s,
/// which are safe to show.
package final class RedisStore: Store {
    /// The `INFO` output for one connection.
    private struct CachedInfo {
        let info: ServerInfo
        let connectionID: UInt64
        let expiry: ContinuousClock.Instant

        func isCurrent(for connection: RedisConnection) -> Bool {
            connection.id == connectionID && .now < expiry
        }
    }

    /// How soon the background work notices that a connection has ended or was replaced.
    private static let checkPeriod = Duration.seconds(1)

    package let hints: AsyncStream<Void>

    let runner: ScriptRunner
    private let hintContinuation: AsyncStream<Void>.Continuation
    private let logger: TopicLogger
    /// How often the server's settings are reread and its host name is resolved again.
    private let reviewPeriod: Duration

    /// Creates a store that connects on its first command.
    ///
    /// Its keys begin with `wxkeeper:{cluster}:`.
    /// `budgetBytes` is the upper limit of its session's budget.
    package convenience init(
        cluster: String,
        route: RedisRoute,
        keyring: Keyring,
        budgetBytes: Int = RedisBudget.defaultBytes,
        logger: Logger
    ) {
        self.init(
            scripts: Scripts(cluster: cluster, keyring: keyring),
            route: route,
            lookup: RedisConnector.systemLookup,
            budgetBytes: budgetBytes,
            logger: logger,
            reviewPeriod: .seconds(60)
        )
    }

    init(
        scripts: Scripts,
        route: RedisRoute,
        lookup: @escaping RedisConnector.Lookup,
        budgetBytes: Int,
        logger: Logger,
        reviewPeriod: Duration
    ) {
        self.logger = TopicLogger(logger)
        self.reviewPeriod = reviewPeriod
        runner = ScriptRunner(
            scripts: scripts,
            route: route,
            lookup: lookup,
            budgetBytes: budgetBytes,
            logger: self.logger
        )

        let (stream, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        hints = stream
        hintContinuation = continuation
    }

    /// The session from which other modules get their connections.
    ///
    /// While `run()` is active, the session follows the master, and its budget adjusts to `maxmemory` within a second
    /// or two.
    package var session: RedisSession { runner.session }

    /// Uses these certificates for new connections to the server and to every sentinel.
    ///
    /// A store that was created without TLS does not switch to it.
    package func renewTLS(_ settings: TLSClientSettings) throws {
        try runner.master.renewTLS(settings)
    }

    // MARK: Commands

    package func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        do {
            return try await runner.perform(command, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    /// Releases the lease of a node whose process has ended, and tells the other nodes if it ended in a crash.
    package func releaseAfterExit(of node: NodeName, before deadline: ContinuousClock.Instant) async throws(StoreError)
    {
        // Mark the crash first, so that the next leader sees it. Release the lease even if that fails.
        _ = try? await runner.runInBackground(runner.scripts.markCrashed(node), before: deadline)
        _ = try await perform(.release(node), before: deadline)
    }

    package func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        do {
            try await runner.append(entry, to: list, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    package func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [[UInt8]] {
        do {
            return try await runner.history(list, limit: limit, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    package func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError) {
        if runner.master.route.isCluster {
            // Mirrors would be in other slots. None was ever written, so there is nothing to delete either.
            let hasWrites = !mirrors.flatMap(MirrorEntry.all).isEmpty
            if hasWrites { throw .rejected(.redis(.mirrorsInCluster)) }
            return
        }

        do {
            try await runner.mirror(mirrors, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    package func withdrawMirrors(
        before deadline: ContinuousClock.Instant,
        where isObsolete: MirrorFilter
    ) async throws(StoreError) {
        do {
            try await runner.withdrawMirrors(before: deadline, where: isObsolete)
        } catch {
            throw StoreError(error)
        }
    }

    // MARK: Rotating the secret

    /// Returns the running nodes whose entries can be decrypted, without joining the cluster.
    package func runningMembers(before deadline: ContinuousClock.Instant) async throws(StoreError) -> [NodeStatus] {
        do {
            let reply = try await runner.runInBackground(runner.scripts.listNodes(), before: deadline)
            return try runner.scripts.members(in: reply).filter { !$0.isMissing }.map(\.status)
        } catch {
            throw StoreError(error)
        }
    }

    /// Re-encrypts the tokens and tickets of these apps and of removed ones, the list of nodes and the history.
    ///
    /// Versions and open calls stay as they are, so the protocol sees no change.
    package func reencrypt(_ apps: [AppSpec], in sweep: RedisSweep) async throws(StoreError) {
        let ids = apps.flatMap { app in [CredentialID(app.id)] + app.tickets.map { CredentialID(app.id, ticket: $0) } }
        try await runner.scripts.reencrypt(ids, in: sweep)
    }

    // MARK: Background work

    /// Listens for hints, follows the master, enforces the budget, and warns about risky settings.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask(executorPreference: RedisActor.thread) { await self.keepSubscribed() }
            group.addTask(executorPreference: RedisActor.thread) { await self.followMaster() }
            group.addTask(executorPreference: RedisActor.thread) { await self.monitorServer() }
            group.addTask(executorPreference: RedisActor.thread) { await self.enforceBudget() }

            // Commands ignore cancellation, so close their connections to make the tasks above end immediately.
            await Task.waitForCancellation()
            await close()
        }
    }

    /// Closes all connections permanently.
    ///
    /// You only need to call this if you never call `run()`.
    package func close() async {
        await runner.close()
        hintContinuation.finish()
    }

    /// Resubscribes periodically, which restores a lost subscription and detects a dead connection.
    private func keepSubscribed() async {
        repeat {
            do {
                try await runner.subscribeToHints { [hintContinuation] in hintContinuation.yield() }
                logger.log(nil, on: .subscription)
            } catch {
                // Any other error also affects the node's ticks, and is reported there.
                if error.isDenial {
                    logger.log(.redisWithoutSubscribe, on: .subscription)
                }
            }
        } while await Task.pause(untilNext: Self.checkPeriod)
    }

    /// Follows the master, and yields a hint after a failover so that the node does not wait for its next tick.
    private func followMaster() async {
        await runner.master.follow(lookupPeriod: reviewPeriod) { [hintContinuation] in hintContinuation.yield() }
    }

    /// Logs which server we talk to, and reads its settings for each new connection and every `reviewPeriod`.
    private func monitorServer() async {
        var cached: CachedInfo?
        repeat {
            guard let connection = try? await runner.master.mainLink.connection() else { continue }
            logger.log(.redisConnected(address: Self.displayAddress(of: connection)), on: .address)

            let isRefreshDue = cached?.isCurrent(for: connection) != true
            if isRefreshDue, let info = try? await runner.serverInfo() {
                cached = CachedInfo(info: info, connectionID: connection.id, expiry: .now + reviewPeriod)
            }

            // Evaluate the settings in every round, because adding the first mirror can make them risky.
            logger.log(cached?.info.warning(hasMirrors: runner.hasMirrors), on: .settings)
        } while await Task.pause(untilNext: min(reviewPeriod, Self.checkPeriod))
    }

    /// Keeps the budget within `maxmemory`.
    private func enforceBudget() async {
        repeat {
            if let memory = try? await runner.serverInfo(section: "memory").memory {
                session.budget.record(memory)
            }
            logger.log(session.budget.value.isSuspended ? .redisBudgetSuspended : nil, on: .budget)
        } while await Task.pause(untilNext: min(reviewPeriod, Self.checkPeriod))
    }

    private static func displayAddress(of connection: RedisConnection) -> String {
        let endpoint = connection.endpoint
        return endpoint.hasHostName ? "\(endpoint.address) (\(connection.ipAddress))" : endpoint.address
    }
}
