import KeeperCore
import RedisClient
import Storage
import Synchronization

/// Runs `Store` commands on a `RedisSession`.
///
/// Only the protocol's commands use the main link. Anything that may be slow or may block uses another link, so that it
/// cannot make the node lose the lease.
///
/// The errors thrown here still contain Redis's own text, which only `RedisInspection` displays.
final class ScriptRunner: Sendable {
    let scripts: Scripts
    let session: RedisSession
    var master: RedisMaster { session.master }
    /// For the registry, history, mirrors, `INFO` and other housekeeping.
    let backgroundLink: RedisLink

    private let subscriptionLink: RedisLink
    /// Nil if Redis has a fixed address.
    private let replicaWait: ReplicaWait?
    private let logger: TopicLogger
    private let hasMirrored = Atomic(false)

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
        replicaWait = route.discoversMaster ? ReplicaWait(link: master.makeSideLink()) : nil
    }

    /// Closes all connections permanently.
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
        // Encrypt and decrypt on the caller's thread, so that the socket thread is not held up.
        let scriptReply = try await runOnMainLink(scripts.call(for: command), before: deadline)
        var reply = try scripts.decode(scriptReply, for: command)

        if case .begin(let begin) = command {
            let hasOpenedCall = reply.writtenRecord?.call?.id == begin.call.id
            if hasOpenedCall {
                await replicate(begin, updating: &reply, before: deadline)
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

    /// Records in `reply` whether a replica acknowledged the open call in time.
    ///
    /// At a fixed address no replica is needed. This does not throw, because the call is open either way, and the node
    /// has to know that in order to close it.
    private func replicate(
        _ begin: StoreCommand.Begin,
        updating reply: inout StoreReply,
        before deadline: ContinuousClock.Instant
    ) async {
        guard let replicaWait else { return }

        do {
            reply.isReplicated = try await replicaWait.isReplicated(scripts.confirm(begin), before: deadline)
            if reply.isReplicated {
                logger.log(nil, on: .replication)
            }
        } catch {
            reply.isReplicated = false
            guard let rejection = StoreError(error).rejection else { return }
            logger.log(rejection.message, on: .replication)
            reply.waitDenial = error.isDenial ? rejection : nil
        }
    }

    /// Runs a potentially slow script on the background link, where it cannot hold up the protocol.
    @discardableResult
    func runInBackground(
        _ script: ScriptCall,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> ScriptReply {
        try await backgroundLink.connection(before: deadline).run(script, before: deadline)
    }

    /// Like `runInBackground(_:before:)`, but throws an error that is safe to show.
    func run(_ script: ScriptCall, timeout: Duration) async throws(StoreError) -> ScriptReply {
        do {
            return try await runInBackground(script, before: .now + timeout)
        } catch {
            throw StoreError(error)
        }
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

    /// Whether the runner has ever been asked to write or delete a mirror.
    var hasMirrors: Bool {
        hasMirrored.load(ordering: .relaxed)
    }

    func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(RedisError) {
        let entries = mirrors.flatMap(MirrorEntry.all)
        let obsoleteKeys = mirrors.filter { $0.token == nil }.flatMap(\.keys)
        if entries.isEmpty && obsoleteKeys.isEmpty { return }
        hasMirrored.store(true, ordering: .relaxed)

        let connection = try await backgroundLink.connection(before: deadline)
        let stale = try await staleEntries(among: entries, on: connection, before: deadline)

        // Send one command per key, so that a denied key does not block the others.
        let deletions = obsoleteKeys.map { ["UNLINK", $0.name] }
        let writes = stale.flatMap { [$0.setCommand, ["HSET", scripts.keys.mirrors, $0.key, $0.receipt]] }
        for reply in try await connection.pipeline(deletions + writes, before: deadline) {
            try reply.get()
        }
    }

    func withdrawMirrors(
        before deadline: ContinuousClock.Instant,
        where isObsolete: Store.MirrorFilter
    ) async throws(RedisError) {
        var cursor = "0"
        repeat {
            let page = try await runInBackground(scripts.listMirrors(from: cursor), before: deadline).result
            cursor = page[0].text
            for mirror in page[1].elements {
                let key = mirror[0].text
                let app = AppID(mirror[1].text)
                if isObsolete(key, app) {
                    try await withdrawMirror(key, of: app, before: deadline)
                }
            }
        } while cursor != "0" && .now < deadline
    }

    private func withdrawMirror(
        _ key: String,
        of app: AppID,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) {
        do {
            try await runInBackground(scripts.withdrawMirror(key, of: app), before: deadline)
        } catch {
            // Give up on a key that we may no longer touch, or it would block the others forever.
            guard error.isDenial else { throw error }
            let connection = try await backgroundLink.connection(before: deadline)
            try await connection.send(["HDEL", scripts.keys.mirrors, key], before: deadline)
        }
    }

    /// Finds the entries that need rewriting.
    ///
    /// The comparison runs in Redis, so up-to-date entries are neither transferred back nor rewritten. If Redis rejects
    /// a batch, for example because one of its keys is denied, the whole batch is treated as stale.
    private func staleEntries(
        among entries: [MirrorEntry],
        on connection: RedisConnection,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> [MirrorEntry] {
        var stale: [MirrorEntry] = []
        for start in stride(from: 0, to: entries.count, by: Scripts.maxComparedKeys) {
            let batch = Array(entries[start...].prefix(Scripts.maxComparedKeys))
            do {
                let reply = try await connection.run(scripts.compare(batch), before: deadline)
                stale += scripts.staleEntries(among: batch, in: reply)
            } catch {
                guard error.rejectionReason != nil else { throw error }
                stale += batch
            }
        }
        return stale
    }

    // MARK: Hints and settings

    /// Subscribes to the channel on which the scripts announce changes, or checks that the subscription still works.
    func subscribeToHints(_ onHint: @escaping @Sendable () -> Void) async throws(RedisError) {
        let connection = try await subscriptionLink.connection()
        try await connection.subscribe(to: scripts.keys.hintChannel, onMessage: onHint)
    }

    /// The output of `INFO` for one section or for the default sections.
    ///
    /// It is empty if the command is denied.
    func serverInfo(section: String? = nil) async throws(RedisError) -> ServerInfo {
        let sections = [section].compactMap(\.self)

        // Try a script first. A proxy routes it to the server that has our keys, whereas a plain `INFO` makes
        // twemproxy close the connection.
        let deadline = ContinuousClock.now + RedisConnection.timeout
        let text = try await runInBackground(scripts.info(sections: sections), before: deadline).result.text
        if !text.isEmpty { return ServerInfo(text) }

        do {
            let reply = try await backgroundLink.connection().send(["INFO"] + sections)
            return ServerInfo(reply.text)
        } catch {
            guard error.isDenial else { throw error }
            return ServerInfo("")
        }
    }
}
