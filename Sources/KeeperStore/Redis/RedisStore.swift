import Basics
package import Certificates
package import KeeperCore
import KeeperMessages
package import Logging
package import RedisClient
import Threads

/// The store of a cluster: `scripts.lua` in one Redis, behind an address or found through Sentinel.
///
/// `RedisSession` carries out the commands. This type turns their errors into `StoreError`s, which are safe to show,
/// and does the background work.
package final class RedisStore: Store {
    /// What `INFO` said on one connection.
    private struct Review {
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

    let session: RedisSession
    private let hintContinuation: AsyncStream<Void>.Continuation
    private let logger: TopicLogger
    /// How often the server's settings and its host name are looked at again.
    private let reviewPeriod: Duration

    /// Makes a store that connects with its first command.
    ///
    /// Its keys begin with `wxkeeper:{cluster}:`.
    /// `budgetBytes` is the upper limit of its `budget`.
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
        session = RedisSession(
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

    /// What the optional features may keep in Redis right now; it is cheap enough to read before every write.
    ///
    /// An `OOM` error on any of this store's connections suspends it at once. While `run()` runs, it follows the
    /// server's `maxmemory` within a second or two.
    package var budget: RedisBudget { session.budget.value }

    /// Uses these certificates from the next connection on, to the server and to every sentinel.
    ///
    /// A store that was made without TLS stays without it.
    package func renewTLS(_ settings: TLSClientSettings) throws {
        try session.master.renewTLS(settings)
    }

    // MARK: Commands

    package func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        do {
            return try await session.perform(command, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    package func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        do {
            try await session.append(entry, to: list, before: deadline)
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
            return try await session.history(list, limit: limit, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    package func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError) {
        do {
            try await session.mirror(mirrors, before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    // MARK: Background work

    /// Listens for hints, follows the master, keeps the budget, and warns of risky settings.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask(executorPreference: RedisActor.thread) { await self.keepSubscribed() }
            group.addTask(executorPreference: RedisActor.thread) { await self.followMaster() }
            group.addTask(executorPreference: RedisActor.thread) { await self.reviewServer() }
            group.addTask(executorPreference: RedisActor.thread) { await self.keepBudget() }

            // Commands ignore cancellation, so closing their connections is what lets the tasks above end at once.
            await Task.waitForCancellation()
            await close()
        }
    }

    /// Closes all connections for good; only needed if `run()` is never called.
    package func close() async {
        await session.close()
        hintContinuation.finish()
    }

    /// Subscribes again and again, which renews a lost subscription and detects a connection that has gone silent.
    private func keepSubscribed() async {
        repeat {
            do {
                try await session.subscribeToHints { [hintContinuation] in hintContinuation.yield() }
                logger.log(nil, on: .subscription)
            } catch {
                // Any other error also hits the node's ticks, and is reported there.
                if error.isDenial {
                    logger.log(.redisWithoutSubscribe, on: .subscription)
                }
            }
        } while await Task.pause(for: Self.checkPeriod)
    }

    /// A failover counts as a hint, so that the node looks at the new master without waiting for its next tick.
    private func followMaster() async {
        await session.master.follow(lookupPeriod: reviewPeriod) { [hintContinuation] in hintContinuation.yield() }
    }

    /// Logs which server we talk to, and reads its settings for each new connection and every `reviewPeriod`.
    private func reviewServer() async {
        var review: Review?
        repeat {
            guard let connection = try? await session.master.mainLink.connection() else { continue }
            logger.log(.redisConnected(address: Self.displayAddress(of: connection)), on: .address)

            let isReviewDue = review?.isCurrent(for: connection) != true
            if isReviewDue, let info = try? await session.serverInfo() {
                review = Review(info: info, connectionID: connection.id, expiry: .now + reviewPeriod)
            }

            // The first mirror can make the same settings risky, so they are judged in every round.
            logger.log(review?.info.warning(hasMirrors: session.hasMirrors), on: .settings)
        } while await Task.pause(for: min(reviewPeriod, Self.checkPeriod))
    }

    /// Follows `maxmemory`, and cuts the call log down when its limit falls, since no write may come that would do so.
    private func keepBudget() async {
        let callLog = RedisTrafficStore(beside: session, on: session.backgroundLink)
        var appliedBytes = session.budget.initialValue.callLogBytes
        repeat {
            if let memory = try? await session.serverInfo(section: "memory").memory {
                session.budget.note(memory)
            }

            let current = budget
            logger.log(current.isSuspended ? .redisBudgetSuspended : nil, on: .budget)
            do {
                if current.callLogBytes < appliedBytes {
                    try await callLog.trim()
                }
                appliedBytes = current.callLogBytes
            } catch {
                // The next round tries again.
            }
        } while await Task.pause(for: min(reviewPeriod, Self.checkPeriod))
    }

    private static func displayAddress(of connection: RedisConnection) -> String {
        let endpoint = connection.endpoint
        return endpoint.hasHostName ? "\(endpoint.address) (\(connection.ipAddress))" : endpoint.address
    }
}
