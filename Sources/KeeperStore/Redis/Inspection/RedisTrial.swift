import Basics
import KeeperCore
import Logging
import RedisClient

/// The steps of a `RedisInspection`, which together use every command of Redis that a node may need.
struct RedisTrial {
    enum Replication {
        case replicated
        /// With Sentinel, no replica acknowledged the open call.
        case notReplicated
    }

    private static let member = Member(name: NodeName("check"), incarnation: 1, address: "")
    private static let recordID = CredentialID(AppID("check"))

    /// A session on scratch keys.
    let session: RedisSession
    let traffic: RedisTrafficStore

    /// The scripts on the cluster's real keys, for reading only.
    private let clusterScripts: Scripts
    /// The time limit of each command.
    private let timeout: Duration

    init(cluster: String, route: RedisRoute, keyring: Keyring, timeout: Duration) {
        let scratch = "check:\(UInt32.random(in: 0 ... .max)):"
        let silentLogger = Logger(label: "check") { _ in SwiftLogNoOpLogHandler() }
        session = RedisSession(
            scripts: Scripts(cluster: cluster, keyring: keyring, scratch: scratch),
            route: route,
            logger: TopicLogger(silentLogger)
        )
        traffic = RedisTrafficStore(beside: session)
        clusterScripts = Scripts(cluster: cluster, keyring: keyring)
        self.timeout = timeout
    }

    func connection() async throws(RedisError) -> RedisConnection {
        try await session.master.mainLink.connection(before: deadline)
    }

    /// Takes the lease, opens and closes a call, writes a record, and releases the lease.
    ///
    /// The script `store` is left out. It needs a real token, and uses no command of Redis that `put` does not.
    func runProtocol() async throws(RedisError) -> Replication {
        var tick = Tick(member: Self.member)
        tick.expired = Heartbeat()
        tick.cursor = 0

        // A node that is leaving deletes its entry from the list of nodes, where the others write theirs.
        var leavingTick = tick
        leavingTick.isLeaving = true
        let epoch = try await perform(.tick(leavingTick)).heartbeat.epoch
        try await perform(.tick(tick))

        let id = Self.recordID
        let call = OpenCall(id: 1, window: .zero)
        let begin = StoreCommand.Begin(id, call: call, expected: nil, holder: Self.member.incarnation, epoch: epoch)
        guard try await perform(.begin(begin)).isReplicated else { return .notReplicated }

        try await perform(.finish(.init(id, callID: call.id)))
        try await perform(.put(.init(id, credential: nil, expectedVersion: 0, placeholder: call)))

        // This tick has changes to read.
        try await perform(.tick(tick))
        try await perform(.release(Self.member.name))
        return .replicated
    }

    func runHistory() async throws(RedisError) {
        try await session.append([0], to: .terms, before: deadline)
        _ = try await session.history(.terms, limit: 1, before: deadline)
    }

    func runRegistry() async throws(RedisError) {
        let append = session.scripts.appendToRegistry(["check"], at: .start, isReplacing: true)
        try await session.runInBackground(append, before: deadline)
        try await session.runInBackground(session.scripts.readRegistry(after: .start), before: deadline)
    }

    /// Some commands run only when the scripts meet damaged data, so this step leaves some for them to repair.
    func runRepairs() async throws(RedisError) {
        let oversized = String(repeating: "x", count: 8000)
        let redis = try await connection()
        try await redis.send(["ZADD", keys.changes, "+inf", "future", "1", oversized], before: deadline)
        try await redis.send(["LPUSH", keys.history(.terms), oversized], before: deadline)

        var tick = Tick(member: Self.member)
        tick.cursor = 0
        try await perform(.tick(tick))
        _ = try await session.history(.terms, limit: 1, before: deadline)
    }

    /// Writes and reads a batch, a row and a sighting; returns why that has failed, if it has.
    func tryTraffic() async -> StoreError? {
        let row = UsageRow(id: "check", label: "check", counts: UsageCounts(calls: 1))
        do {
            try await traffic.append("check", count: 1, to: .failed)
            _ = try await traffic.batches(of: .failed, from: 0)
            _ = try await traffic.add([UsageRow.Increment(row, owner: "check", limit: 1)], day: 0)
            _ = try await traffic.usage(day: 0, cursor: nil)
            _ = try await traffic.replace([SightingsReplacement(id: "check", old: "", new: "check")])
            return nil
        } catch {
            return error
        }
    }

    func runMirror() async throws(RedisError) {
        let mirror = TokenMirror(token: Token("check"), timeLeft: .seconds(60), keys: [MirrorKey(mirrorKey, .token)])
        try await session.mirror([mirror], before: deadline)
    }

    func isSubscriptionDenied() async -> Bool {
        do {
            try await session.subscribeToHints {}
            return false
        } catch {
            return error.isDenial
        }
    }

    /// Looks in the cluster's real keys for a value that our secret does not open; nil if there is none.
    func findClusterWithOtherSecret() async throws(RedisError) -> RedisInspection.ClusterState? {
        let redis = try await connection()
        let lease = try await redis.send(["HMGET", clusterScripts.keys.lease, "holder", "member"], before: deadline)
        let holder = lease[0].text
        let encryptedHolder = lease[1].text
        if !holder.isEmpty {
            let isOurs = clusterScripts.decryptHolder(encryptedHolder, incarnation: holder) != nil
            return isOurs ? nil : .running
        }

        // Nobody leads, but a cluster that has run before has left its last term in the history.
        let lastTerm = try await redis.run(clusterScripts.history(.terms, limit: 1), before: deadline)
        let storedCount = lastTerm.result.elements.count
        let decryptedCount = clusterScripts.entries(in: lastTerm, of: .terms).count
        return decryptedCount < storedCount ? .stopped : nil
    }

    /// Removes the scratch keys with `UNLINK`, which nodes need too.
    ///
    /// If that is denied, it tries `DEL` so as to leave nothing behind, and throws all the same.
    func removeKeys() async throws(RedisError) {
        let sightingsKeys = [traffic.sightingsKey(id: "check"), traffic.sightingsIndexKey]
        let trafficKeys = traffic.usageKeys(day: 0) + [traffic.key(of: .failed)] + sightingsKeys
        let ownKeys = keys.shared + [keys.record(Self.recordID), keys.history(.terms), keys.registry, mirrorKey]
        let scratchKeys = ownKeys + trafficKeys

        // This also runs after a failure, so it has the client's short time limit instead of a second long one.
        let link = session.master.mainLink
        do {
            try await link.connection().send(["UNLINK"] + scratchKeys)
        } catch {
            if error.isDenial {
                _ = try? await link.connection().send(["DEL"] + scratchKeys)
            }
            throw error
        }
    }

    private var deadline: ContinuousClock.Instant { .now + timeout }
    private var keys: RedisKeys { session.scripts.keys }
    private var mirrorKey: String { keys.prefix + "tok:mirror" }

    @discardableResult
    private func perform(_ command: StoreCommand) async throws(RedisError) -> StoreReply {
        try await session.perform(command, before: deadline)
    }
}
