package import Basics
package import Certificates
package import KeeperCore
import KeeperMessages
package import Logging
package import RedisClient
import Synchronization

/// The store of a cluster: `scripts.lua` in one Redis, behind an address or found through Sentinel.
///
/// The protocol's commands have a connection to themselves. Whatever may be slow or may block has another, so that it
/// cannot cost the lease.
package final class RedisStore: Store {
    /// See `Store`.
    package let hints: AsyncStream<Void>

    let scripts: Scripts
    let commands: RedisLink
    /// History, mirrors and `INFO`.
    private let chores: RedisLink
    private let subscription: RedisLink
    private let sentinels: Sentinels?
    private let replicas: ReplicaWait?
    private let hint: AsyncStream<Void>.Continuation
    private let lookup: RedisConnection.Lookup
    private let reviewPeriod: Duration
    private let tls: RedisTLS?
    private let logger: Logger
    private let hasMirrors = Atomic(false)
    /// The last line on each topic, so that none is repeated.
    private let logged = Mutex<[String: Message]>([:])

    /// A store that connects with its first command.
    ///
    /// Its keys begin with `wxkeeper:{cluster}:`.
    package convenience init(cluster: String, route: RedisRoute, secret: Secret, logger: Logger) {
        self.init(Scripts(cluster: cluster, secret: secret), route: route, logger: logger)
    }

    init(
        _ scripts: Scripts,
        route: RedisRoute,
        logger: Logger,
        reviewPeriod: Duration = .seconds(60),
        lookup: @escaping RedisConnection.Lookup = RedisConnection.dns
    ) {
        (self.scripts, self.logger, self.reviewPeriod, self.lookup) = (scripts, logger, reviewPeriod, lookup)
        (hints, hint) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        let tls = route.tls.map(RedisTLS.init)
        self.tls = tls
        switch route {
        case .address(let endpoint):
            commands = RedisLink { () throws(StoreError) in
                try await RedisConnection(to: endpoint, tls: tls, lookup: lookup)
            }
            (sentinels, replicas) = (nil, nil)
        case .sentinel(let name, let endpoints, let server):
            let sentinels = Sentinels(endpoints, name: name, server: server, tls: tls)
            commands = RedisLink { () throws(StoreError) in
                try await RedisConnection(to: sentinels.master(), tls: tls, lookup: lookup)
            }
            (self.sentinels, replicas) = (sentinels, ReplicaWait(beside: commands))
        }
        (chores, subscription) = (RedisLink(beside: commands), RedisLink(beside: commands))
    }

    /// Uses these certificates from the next connection on, to the server and to every sentinel.
    ///
    /// A store that was made without TLS stays without it.
    package func renewTLS(_ settings: TLSClientSettings) {
        tls?.renew(settings)
    }

    // MARK: Commands

    /// See `Store`.
    package func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        let (answer, connection) = try await evaluate(scripts.encode(command), before: deadline)
        var reply = try scripts.decode(answer, for: command, connection: connection)
        if let replicas, case .begin(let begin) = command, reply.writtenRecord?.call?.id == begin.call.id {
            do {
                reply.isReplicated = try await replicas.isReplicated(
                    scripts.confirm(begin.call, of: begin.credentialID),
                    before: deadline
                )
            } catch {
                // The call is open all the same, and the node must learn that to close it.
                reply.isReplicated = false
                if case .rejected(let refusal) = error { log(refusal.message, on: "wait") }
            }
        }
        return reply
    }

    @StoreActor private func evaluate(
        _ script: RedisCommand,
        before deadline: Deadline
    ) async throws(StoreError) -> (RedisReply, connection: UInt64) {
        let connection = try await commands.connection(before: deadline)
        do {
            return (try await connection.evaluate(script, before: deadline), connection.id)
        } catch {
            // A new connection logs in again, and may lead to the new master.
            if [.readOnly, .passwordRequired, .tooFewReplicas].contains(error.refusal?.redisReason) {
                connection.retire()
            }
            throw error
        }
    }

    /// See `Store`.
    package func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        guard entry.count <= HistoryList.longestEntry else { return }
        _ = try await chores.connection(before: deadline).evaluate(scripts.append(entry, to: list), before: deadline)
    }

    /// See `Store`.
    package func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [[UInt8]] {
        guard limit > 0 else { return [] }
        let connection = try await chores.connection(before: deadline)
        let reply = try await connection.evaluate(scripts.history(list, limit: limit), before: deadline)
        return scripts.entries(in: reply, of: list)
    }

    /// See `Store`.
    package func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError) {
        let entries = mirrors.flatMap(MirrorEntry.all)
        let deletions = mirrors.filter { $0.token == nil }.flatMap(\.keys).map { ["UNLINK", $0.name] }
        guard !entries.isEmpty || !deletions.isEmpty else { return }
        hasMirrors.store(true, ordering: .relaxed)
        let connection = try await chores.connection(before: deadline)
        let writes = try await damaged(among: entries, on: connection, before: deadline).map(\.write)
        for reply in try await connection.pipeline(deletions + writes, before: deadline) { _ = try reply.get() }
    }

    /// Lets Redis compare, so that mirrors which are in order cost neither a write nor a reply each.
    ///
    /// Where Redis refuses to, for example because one of the keys is denied, all of them count as damaged.
    private func damaged(
        among entries: [MirrorEntry],
        on connection: RedisConnection,
        before deadline: Deadline
    ) async throws(StoreError) -> [MirrorEntry] {
        var damaged: [MirrorEntry] = []
        for start in stride(from: 0, to: entries.count, by: Scripts.mostMirrors) {
            let batch = entries[start...].prefix(Scripts.mostMirrors)
            do {
                let reply = try await connection.evaluate(scripts.compare(batch), before: deadline)
                damaged += scripts.damaged(among: batch, in: reply)
            } catch {
                guard case .rejected = error else { throw error }
                damaged += batch
            }
        }
        return damaged
    }

    // MARK: Background work

    /// Listens for hints, follows the master, and warns of risky settings.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask(executorPreference: StoreActor.thread) { await self.listen() }
            group.addTask(executorPreference: StoreActor.thread) { await self.followSentinels() }
            group.addTask(executorPreference: StoreActor.thread) { await self.followHostName() }
            group.addTask(executorPreference: StoreActor.thread) { await self.reviewSettings() }
            while await pause(for: Schedule.day) {}
            await close()
        }
    }

    /// Closes all connections for good; only needed if `run()` is never called.
    package func close() async {
        for link in [commands, chores, subscription, replicas?.link] { await link?.close() }
        await sentinels?.close()
        hint.finish()
    }

    func subscribe() async throws(StoreError) {
        try await subscription.connection().subscribe(to: scripts.channel) { [hint] in hint.yield() }
    }

    func serverInfo() async throws(StoreError) -> ServerInfo {
        do {
            return ServerInfo(try await chores.connection().send(["INFO"]).text)
        } catch {
            guard error.isDenial else { throw error }
            return ServerInfo("")
        }
    }

    private func listen() async {
        repeat {
            do { try await subscribe() } catch { if error.isDenial { log(ServerInfo.noHints, on: "hints") } }
        } while await pause(for: .seconds(1))
    }

    /// An old master may go on answering, so no error would tell us of a failover.
    @StoreActor private func followSentinels() async {
        while let sentinels, await pause(for: .milliseconds(250)) {
            guard let master = try? await sentinels.master(), let connection = commands.current else { continue }
            guard connection.isUsable, connection.endpoint.address != master.address else { continue }
            connection.retire()
            hint.yield()
        }
    }

    /// Stays as long as the name lists our address, in whatever order, or cannot be looked up.
    @StoreActor private func followHostName() async {
        while await pause(for: reviewPeriod) {
            guard let connection = commands.current, connection.endpoint.hasHostName else { continue }
            guard let addresses = try? await lookup(connection.endpoint.host) else { continue }
            if !addresses.contains(connection.ip) { connection.retire() }
        }
    }

    /// Reads `INFO` for each new connection and once a minute.
    @StoreActor private func reviewSettings() async {
        var last: (connection: UInt64, info: ServerInfo, expiry: Deadline)?
        repeat {
            guard let connection = try? await commands.connection() else { continue }
            let ip = connection.endpoint.hasHostName ? " (\(connection.ip))" : ""
            log(.redisConnected(address: connection.endpoint.address + ip), on: "address")
            let isCurrent = last.map { $0.connection == connection.id && .now < $0.expiry } ?? false
            if !isCurrent, let info = try? await serverInfo() { last = (connection.id, info, .now + reviewPeriod) }
            log(last?.info.warning(hasMirrors: hasMirrors.load(ordering: .relaxed)), on: "settings")
        } while await pause(for: min(reviewPeriod, .seconds(1)))
    }

    /// Returns false if the task was cancelled.
    private func pause(for duration: Duration) async -> Bool { (try? await Task.sleep(for: duration)) != nil }

    private func log(_ message: Message?, on topic: String) {
        let previous = logged.withLock { exchange(&$0[topic], with: message) }
        if let message, message != previous { logger.log(message) }
    }
}
