/// A real Redis Cluster, which needs `redis-server` 7.0 or later.
///
/// Two shards with replicas take turns at holding the slot of one key. A third master has nearly all other slots, and
/// makes a majority when one of the two fails. A master is replaced when it has not responded for three seconds.
package struct RedisCluster: Sendable {
    /// A move of the slot that has begun.
    package struct Migration: Sendable {
        package let source: RedisServer
        package let target: RedisServer
    }

    private struct Member {
        let port: Int
        let busPort: Int
        let shard: Int
        /// Zero for the shard's initial master.
        let rank: Int

        /// Describes the member in `owner`'s node table, in the format of `CLUSTER NODES`.
        func line(for owner: Member) -> String {
            let myself = port == owner.port ? "myself," : ""
            let role = rank == 0 ? "master -" : "slave \(id(rank: 0))"
            let epoch = shard + 1
            return "\(id(rank: rank)) 127.0.0.1:\(port)@\(busPort) \(myself)\(role) 0 0 \(epoch) connected\n"
        }

        /// Redis requires 40 hex digits.
        private func id(rank: Int) -> String { String(repeating: "\(shard)\(rank)", count: 20) }
    }

    private static let lastSlot = 16383

    /// The servers of the three shards, each starting with its initial master.
    ///
    /// The slot starts on the first shard.
    package private(set) var shards: [[RedisServer]] = [[], [], []]
    private let slot: Int

    /// Starts all servers, and waits until they agree on the slots.
    package init(slotOf key: String, replicas: Int = 2, in sandbox: Sandbox) async throws {
        var members: [Member] = []
        for (shard, replicaCount) in [replicas, replicas, 0].enumerated() {
            for rank in 0...replicaCount {
                members.append(try Member(port: sandbox.port(), busPort: sandbox.port(), shard: shard, rank: rank))
            }
        }
        for member in members {
            shards[member.shard].append(try await Self.start(member, among: members, in: sandbox))
        }

        guard let slot = Int(try await shards[0][0].run("CLUSTER", "KEYSLOT", key)) else {
            throw LabError("redis-server did not start in cluster mode")
        }
        self.slot = slot

        // Only masters with a slot can vote, so the first two shards each keep one.
        try await shards[0][0].runChecked("CLUSTER ADDSLOTS 0 \(slot)")
        try await shards[1][0].runChecked("CLUSTER ADDSLOTS 1")
        try await witness.runChecked("CLUSTER ADDSLOTSRANGE 2 \(slot - 1) \(slot + 1) \(Self.lastSlot)")
        try await waitUntilHealthy()
    }

    package var servers: [RedisServer] { Array(shards.joined()) }

    /// The master that never has the slot.
    package var witness: RedisServer { shards[2][0] }

    /// The value for `cluster.redis`, with one seed from each shard.
    package var url: String {
        "redis+cluster://" + shards.map { "127.0.0.1:\($0[0].port)" }.joined(separator: ",")
    }

    /// Returns the server that the witness reports as the master of the slot.
    package func master() async throws -> RedisServer {
        try await reportedMaster(of: slot)
    }

    /// The other servers in a master's shard.
    package func replicas(of master: RedisServer) -> [RedisServer] {
        let shard = shards.first { shard in shard.contains { $0 === master } }
        return shard?.filter { $0 !== master } ?? []
    }

    package func waitForMaster(after old: RedisServer) async throws {
        try await eventually("the slot has a new master", every: .milliseconds(200)) { try await master() !== old }
    }

    /// Promotes a replica of the slot's master with `CLUSTER FAILOVER`.
    package func failOver() async throws {
        let old = try await master()
        // Redis abandons a manual failover after five seconds, so keep asking.
        try await eventually("a replica takes over", every: .seconds(1)) {
            try await replicas(of: old)[0].run("CLUSTER", "FAILOVER")
            return try await master() !== old
        }
    }

    /// Waits until all servers agree on the slot's master, and all replicas are in sync.
    package func waitUntilHealthy() async throws {
        for server in servers {
            try await eventually("Redis on port \(server.port) is healthy", every: .milliseconds(200)) {
                let info = try await server.run("CLUSTER", "INFO")
                guard info.contains("cluster_state:ok") else { return false }
                guard try await !server.run("CLUSTER", "NODES").contains("fail") else { return false }
                guard try await !server.run("INFO", "replication").contains("link_status:down") else { return false }
                return try await master(of: slot, accordingTo: server) === master(of: slot, accordingTo: witness)
            }
        }
    }

    // MARK: Resharding

    /// Starts moving the slot to the other shard, without moving any keys yet.
    package func beginMigration() async throws -> Migration {
        let source = try await master()
        // Slots 0 and 1 never move, so they identify the current masters of the first two shards.
        let isOnFirstShard = shards[0].contains { $0 === source }
        let target = try await reportedMaster(of: isOnFirstShard ? 1 : 0)
        try await target.runChecked("CLUSTER SETSLOT \(slot) IMPORTING \(source.clusterID)")
        try await source.runChecked("CLUSTER SETSLOT \(slot) MIGRATING \(target.clusterID)")
        return Migration(source: source, target: target)
    }

    /// The keys that have not moved yet.
    package func remainingKeys(in migration: Migration) async throws -> [String] {
        let listing = try await migration.source.run("CLUSTER", "GETKEYSINSLOT", "\(slot)", "100000")
        return listing.split(separator: "\n").map(String.init)
    }

    package func move(_ keys: [String], in migration: Migration) async throws {
        guard !keys.isEmpty else { return }
        let command = ["MIGRATE", "127.0.0.1", "\(migration.target.port)", "", "0", "10000", "KEYS"]
        try await migration.source.runChecked(command + keys)
    }

    /// Moves the remaining keys, and hands the slot over.
    package func finish(_ migration: Migration) async throws {
        try await move(remainingKeys(in: migration), in: migration)
        for master in [migration.target, migration.source] {
            try await master.runChecked("CLUSTER SETSLOT \(slot) NODE \(migration.target.clusterID)")
        }
        try await waitForMaster(after: migration.source)
    }

    // MARK: Details

    /// Waits until the witness reports a master for a slot.
    ///
    /// If the messages about a failover reach the witness out of order, it reports none until the next heartbeat.
    private func reportedMaster(of slot: Int) async throws -> RedisServer {
        var found: RedisServer?
        try await eventually("slot \(slot) has a master", every: .milliseconds(200)) {
            found = try await master(of: slot, accordingTo: witness)
            return found != nil
        }
        return found!
    }

    /// Finds the master of a slot that is not part of a range.
    private func master(of slot: Int, accordingTo server: RedisServer) async throws -> RedisServer? {
        let firstSlotField = 8
        for line in try await server.run("CLUSTER", "NODES").split(separator: "\n") {
            let slots = line.split(separator: " ").dropFirst(firstSlotField)
            if slots.contains("\(slot)") { return servers.first { line.contains(":\($0.port)@") } }
        }
        return nil
    }

    /// Writes the node table in advance, which saves the seconds that `CLUSTER MEET` takes.
    private static func start(
        _ member: Member,
        among members: [Member],
        in sandbox: Sandbox
    ) async throws -> RedisServer {
        let table = members.map { $0.line(for: member) }.joined()
        let tableFile = try sandbox.write(table, to: "nodes-\(member.port).conf")
        let settings = [
            "cluster-enabled yes",
            "cluster-config-file \"\(tableFile)\"",
            "cluster-port \(member.busPort)",
            "cluster-node-timeout 3000",
            // Keep every replica in its shard, and let it take over even if it has just restarted.
            "cluster-allow-replica-migration no",
            "cluster-replica-validity-factor 0",
            "enable-debug-command local",
        ]
        return try await RedisServer(settings: settings, port: member.port, in: sandbox)
    }
}

extension RedisServer {
    /// The server's node ID in a Redis Cluster.
    package var clusterID: String {
        get async throws { try await run("CLUSTER", "MYID") }
    }

    /// Runs a command whose arguments are separated by spaces, and throws unless the reply is `OK`.
    package func runChecked(_ line: String) async throws {
        try await runChecked(line.split(separator: " ").map(String.init))
    }

    fileprivate func runChecked(_ command: [String]) async throws {
        let reply = try await run(command)
        guard reply == "OK" else { throw LabError("\(command.joined(separator: " ")): \(reply)") }
    }
}
