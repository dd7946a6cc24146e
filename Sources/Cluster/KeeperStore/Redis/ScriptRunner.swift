import KeeperCore
import RedisClient
import Storage
import Synchronization

/// Runs the commands of `Store` on a `RedisSession`.
///
/// The protocol's commands have the main link to themselves. Whatever may be slow or may block has another link, so
/// that it cannot cost the lease.
///
/// Its errors still hold Redis's own text, which only `RedisInspection` shows to anybody.
final class ScriptRunner: Sendable {
    let scripts: Scripts
    let session: RedisSession
    var master: RedisMaster { session.master }
    /// For the registry, history, mirrors, `INFO` and other housekeeping.
    let backgroundLink: RedisLink

    private let subscriptionLink: RedisLink
    /// Nil without Sentinel.
    private let replicaWait: ReplicaWait?
    private let logger: TopicLogger
    private let wasAskedToMirror = Atomic(false)

    init(
        scripts: Scripts,
        route: RedisRoute,
        lookup: @escaping RedisConnector.Lookup = RedisConnector.systemLookup,
        budgetBytes: Int = RedisBudget.defaultBytes,
        logger: TopicLogger
    ) {
        session = RedisSession(keyPrefix: scripts.keys.prefix, route: route, lookup: lookup, budgetBytes: budgetBytes)
        let master = session.master
        self.scripts = scripts
        self.logger = logger
        backgroundLink = master.makeSideLink()
        subscriptionLink = master.makeSideLink()
        replicaWait = master.hasSentinels ? ReplicaWait(link: master.makeSideLink()) : nil
    }

    /// Closes all connections for good.
    @RedisActor func close() {
        master.close()
        backgroundLink.close()
        subscriptionLink.close()
        replicaWait?.close()
    }

    // MARK: The protocol

    func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> StoreReply {
        // Sealing and opening happen on the caller's thread, and so do not hold up the sockets.
        let scriptReply = try await runOnMainLink(scripts.call(for: command), before: deadline)
        var reply = try scripts.decode(scriptReply, for: command)

        if case .begin(let begin) = command {
            let hasOpenedCall = reply.writtenRecord?.call?.id == begin.call.id
            if hasOpenedCall {
                reply.isReplicated = await replicate(begin, before: deadline)
            }
        }
        return reply
    }

    @RedisActor private func runOnMainLink(
        _ script: ScriptCall,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> ScriptReply {
        try await master.mainLink.connection(before: deadline).run(script, before: deadline)
    }

    /// Whether a replica has received the open call in time; always true without Sentinel, where none is needed.
    ///
    /// It does not throw, because the call is open all the same, and the node must learn that in order to close it.
    private func replicate(_ begin: StoreCommand.Begin, before deadline: ContinuousClock.Instant) async -> Bool {
        guard let replicaWait else { return true }

        do {
            let isReplicated = try await replicaWait.isReplicated(scripts.confirm(begin), before: deadline)
            if isReplicated {
                logger.log(nil, on: .replication)
            }
            return isReplicated
        } catch {
            if let refusal = StoreError(error).refusal {
                logger.log(refusal.message, on: .replication)
            }
            return false
        }
    }

    /// Runs a script that may be slow, where it cannot hold up the protocol.
    @discardableResult
    func runInBackground(
        _ script: ScriptCall,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> ScriptReply {
        try await backgroundLink.connection(before: deadline).run(script, before: deadline)
    }

    // MARK: History

    func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) {
        guard entry.count <= HistoryList.maxEntryBytes else { return }

        try await runInBackground(scripts.append(entry, to: list), before: deadline)
    }

    func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> [[UInt8]] {
        guard limit > 0 else { return [] }

        let reply = try await runInBackground(scripts.history(list, limit: limit), before: deadline)
        return scripts.entries(in: reply, of: list)
    }

    // MARK: Mirrors

    /// Whether it has ever had a mirror to write or to delete.
    var hasMirrors: Bool {
        wasAskedToMirror.load(ordering: .relaxed)
    }

    func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(RedisError) {
        let entries = mirrors.flatMap(MirrorEntry.all)
        let obsoleteKeys = mirrors.filter { $0.token == nil }.flatMap(\.keys)
        if entries.isEmpty && obsoleteKeys.isEmpty { return }
        wasAskedToMirror.store(true, ordering: .relaxed)

        let connection = try await backgroundLink.connection(before: deadline)
        let damaged = try await damagedEntries(among: entries, on: connection, before: deadline)

        // Each key has a command of its own, so that one which is denied does not stop the others.
        let deletions = obsoleteKeys.map { ["UNLINK", $0.name] }
        let writes = damaged.map(\.setCommand)
        for reply in try await connection.pipeline(deletions + writes, before: deadline) {
            try reply.get()
        }
    }

    /// Lets Redis compare, so that mirrors which are in order cost neither a write nor a reply each.
    ///
    /// If Redis refuses to compare a batch, for example because one of its keys is denied, all of it counts as damaged.
    private func damagedEntries(
        among entries: [MirrorEntry],
        on connection: RedisConnection,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> [MirrorEntry] {
        var damaged: [MirrorEntry] = []
        for start in stride(from: 0, to: entries.count, by: Scripts.maxComparedKeys) {
            let batch = Array(entries[start...].prefix(Scripts.maxComparedKeys))
            do {
                let reply = try await connection.run(scripts.compare(batch), before: deadline)
                damaged += scripts.damagedEntries(among: batch, in: reply)
            } catch {
                guard error.refusalReason != nil else { throw error }
                damaged += batch
            }
        }
        return damaged
    }

    // MARK: Hints and settings

    /// Subscribes to the channel on which the scripts announce changes, or checks that the subscription still works.
    func subscribeToHints(_ onHint: @escaping @Sendable () -> Void) async throws(RedisError) {
        let connection = try await subscriptionLink.connection()
        try await connection.subscribe(to: scripts.keys.hintChannel, onMessage: onHint)
    }

    /// What `INFO` says in one section, or in the usual ones; empty if that command is denied.
    func serverInfo(section: String? = nil) async throws(RedisError) -> ServerInfo {
        do {
            let connection = try await backgroundLink.connection()
            let reply = try await connection.send(["INFO", section].compactMap(\.self))
            return ServerInfo(reply.text)
        } catch {
            guard error.isDenial else { throw error }
            return ServerInfo("")
        }
    }
}
