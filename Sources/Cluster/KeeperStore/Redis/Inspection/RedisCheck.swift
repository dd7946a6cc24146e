import Basics
import KeeperCore
import Logging
import RedisClient
import Storage

/// The steps of a `RedisInspection`.
///
/// Together, they exercise every Redis command that a node may need.
struct RedisCheck {
    /// One replica confirms a rotation, and another must be left after a failover.
    static let wantedReplicas = 2

    private static let roundTripTries = 5
    private static let member = NodeStatus(name: NodeName("check"), incarnation: 1, address: "")
    private static let recordID = CredentialID(AppID("check"))

    /// Works on scratch keys.
    let runner: ScriptRunner

    /// Scripts that use the cluster's real keys and must only be used for reading.
    private let clusterScripts: Scripts
    /// The timeout for each command.
    private let timeout: Duration

    init(cluster: String, route: RedisRoute, keyring: Keyring, timeout: Duration) {
        let scratch = "check:\(UInt32.random(in: 0 ... .max)):"
        let silentLogger = Logger(label: "check") { _ in SwiftLogNoOpLogHandler() }
        runner = ScriptRunner(
            scripts: Scripts(cluster: cluster, keyring: keyring, scratch: scratch),
            route: route,
            logger: TopicLogger(silentLogger)
        )
        clusterScripts = Scripts(cluster: cluster, keyring: keyring)
        self.timeout = timeout
    }

    func connection() async throws(RedisError) -> RedisConnection {
        try await runner.master.mainLink.connection(before: deadline)
    }

    /// Takes the lease, opens and closes a call, writes a record, and releases the lease.
    ///
    /// The `store` script is skipped. It needs a real token, and `put` uses all the same Redis commands.
    func runProtocol() async throws(RedisError) {
        var tick = Tick(status: Self.member)
        tick.expired = LeaseBeat()
        tick.cursor = 0

        // Send both kinds of tick: a leaving node deletes its entry in the list of nodes, and any other writes it.
        var leavingTick = tick
        leavingTick.isLeaving = true
        let epoch = try await perform(.tick(leavingTick)).leaseBeat.epoch
        try await perform(.tick(tick))

        let id = Self.recordID
        let call = OpenCall(id: 1, window: .zero)
        let begin = StoreCommand.Begin(id, call: call, expected: nil, holder: Self.member.incarnation, epoch: epoch)
        try await perform(.begin(begin))
        try await perform(.finish(.init(id, callID: call.id)))
        try await perform(.put(.init(id, credential: nil, expectedVersion: 0, placeholder: call)))

        // This tick has changes to read.
        try await perform(.tick(tick))
        try await perform(.release(Self.member.name))
    }

    /// Returns the shortest of several round trips, so that a busy machine does not look like a slow link.
    func measureRoundTrip() async throws(RedisError) -> Duration {
        let redis = try await connection()
        var shortest = timeout
        for _ in 0..<Self.roundTripTries {
            let start = ContinuousClock.now
            // A proxy would reply to `PING` by itself.
            try await redis.send(["TYPE", keys.lease], before: deadline)
            shortest = min(shortest, .now - start)
        }
        return shortest
    }

    /// Counts the replicas that acknowledge the writes of `runProtocol`.
    func countReplicas() async throws(RedisError) -> Int {
        let wait = ["WAIT", "\(Self.wantedReplicas)", "\(timeout.milliseconds / 2)"]
        return Int(try await connection().send(wait, before: deadline).integer ?? 0)
    }

    /// Counts the shards if we are talking directly to a server of a Redis Cluster, and returns zero otherwise.
    ///
    /// `INFO` alone cannot tell, because it may come from a cluster behind a proxy, which works like a single server.
    /// A cluster that does not let us list its slots counts as one shard.
    func countShards() async throws(RedisError) -> Int {
        do {
            let slots = try await runner.backgroundLink.connection().send(["CLUSTER", "SLOTS"], before: deadline)
            // A range is `[first slot, last slot, [host, port, id], replicas…]`.
            let masterIDs = slots.elements.map { $0[2][2].text }
            return Set(masterIDs).count
        } catch {
            guard error.rejectionReason == .noPermission else { return 0 }
            return try await runner.serverInfo().isClusterEnabled ? 1 : 0
        }
    }

    func runHistory() async throws(RedisError) {
        try await runner.append([0], to: .terms, before: deadline)
        _ = try await runner.history(.terms, limit: 1, before: deadline)
    }

    func runRegistry() async throws(RedisError) {
        let append = runner.scripts.appendToRegistry(["check"], at: .start, isReplacing: true)
        try await runner.runInBackground(append, before: deadline)
        try await runner.runInBackground(runner.scripts.readRegistry(after: .start), before: deadline)
    }

    /// Writes corrupt data for the scripts to repair, because some commands run only during repairs.
    func runRepairs() async throws(RedisError) {
        let oversized = String(repeating: "x", count: 8000)
        let redis = try await connection()
        try await redis.send(["ZADD", keys.changes, "+inf", "future", "1", oversized], before: deadline)
        try await redis.send(["LPUSH", keys.history(.terms), oversized], before: deadline)

        var tick = Tick(status: Self.member)
        tick.cursor = 0
        try await perform(.tick(tick))
        _ = try await runner.history(.terms, limit: 1, before: deadline)
    }

    func runMirror() async throws(RedisError) {
        let mirror = TokenMirror(
            of: Self.recordID.app,
            token: Token("check"),
            timeLeft: .seconds(60),
            expiresIn: .seconds(60),
            keys: [MirrorKey(mirrorKey, .token)]
        )
        try await runner.mirror([mirror], before: deadline)
        try await runner.withdrawMirrors(before: deadline) { _, _ in true }
    }

    func isSubscriptionDenied() async -> Bool {
        let earliestTimeout = ContinuousClock.now + RedisConnection.timeout
        do {
            try await runner.subscribeToHints {}
            return false
        } catch {
            // twemproxy closes the connection instead of replying, which the client reports as an early timeout.
            let wasClosed = error == .timedOut && .now < earliestTimeout
            return error.isDenial || wasClosed
        }
    }

    /// Checks the cluster's real keys for a value that our secret cannot decrypt.
    ///
    /// Returns nil if there is no such value.
    func findClusterWithDifferentSecret() async throws(RedisError) -> RedisInspection.ClusterState? {
        let redis = try await connection()
        let lease = try await redis.send(["HMGET", clusterScripts.keys.lease, "holder", "member"], before: deadline)
        let holder = lease[0].text
        let encryptedHolder = lease[1].text
        if !holder.isEmpty {
            let isOurs = clusterScripts.decryptHolder(encryptedHolder, incarnation: holder) != nil
            return isOurs ? nil : .running
        }

        // There is no leader, but a cluster that has run before has left its last term in the history.
        let lastTerm = try await redis.run(clusterScripts.history(.terms, limit: 1), before: deadline)
        let storedCount = lastTerm.result.elements.count
        let decryptedCount = clusterScripts.entries(in: lastTerm, of: .terms).count
        return decryptedCount < storedCount ? .stopped : nil
    }

    /// Removes the scratch keys with `UNLINK`, which nodes need too.
    ///
    /// If `UNLINK` is denied, this cleans up with `DEL` and still throws.
    func removeKeys() async throws(RedisError) {
        var scratchKeys = keys.shared + [keys.record(Self.recordID), keys.history(.terms), keys.registry]
        scratchKeys += [keys.mirrors, mirrorKey]

        // This also runs after a failure, so use the client's short timeout instead of waiting the full time again.
        let link = runner.master.mainLink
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
    private var keys: RedisKeys { runner.scripts.keys }
    private var mirrorKey: String { keys.prefix + "tok:mirror" }

    @discardableResult
    private func perform(_ command: StoreCommand) async throws(RedisError) -> StoreReply {
        try await runner.perform(command, before: deadline)
    }
}
