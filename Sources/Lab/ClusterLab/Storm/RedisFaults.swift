import FoundationEssentials

/// Applies a storm's faults to a cluster's Redis, in any ``RedisTopology``.
///
/// No key names are hardcoded, so keys added by new features are covered automatically.
struct RedisFaults {
    /// A script may exceed `maxmemory` once it has started writing, so Redis stays full whatever the nodes delete.
    ///
    /// The hash tag puts the keys into our slot.
    private static let fillScript = "for i = 1, 20 do redis.call('SETRANGE', '{lab}' .. i, 1048575, 'x') end"
    private static let freeScript = "for i = 1, 20 do redis.call('DEL', '{lab}' .. i) end"

    private let cluster: Cluster
    private var snapshot: Data?
    private var dataAtCrash: Data?
    private var oldMaster: RedisServer?
    /// The servers that had our keys at the last crash.
    private var holdersAtCrash: [RedisServer] = []
    private var migration: RedisCluster.Migration?

    init(cluster: Cluster) {
        self.cluster = cluster
    }

    /// Applies an action, and returns a description of what it did.
    mutating func apply(_ action: StormSchedule.RedisAction) async throws -> String {
        switch action {
        case .takeSnapshot:
            snapshot = try await dump()
            return "snapshot taken"
        case .crash:
            dataAtCrash = try await dump()
            holdersAtCrash = try await masterAndReplicas
            await servers.concurrentMap { await $0.stop() }
            return "SIGKILL"
        case .restart(let contents):
            try await restart(contents)
            return "started \(contents.rawValue)"
        case .flush:
            try await runOnMaster("FLUSHALL")
            return "FLUSHALL"
        case .fill:
            try await setMaxMemory("16mb")
            try await runOnMaster("EVAL", Self.fillScript, "0")
            return "filled with another program's keys"
        case .free:
            try await setMaxMemory("0")
            try await runOnMaster("EVAL", Self.freeScript, "0")
            return "memory freed"
        case .deleteKey(let choice):
            return try await deleteKey(choice)
        case .killMaster:
            oldMaster = try await master
            await oldMaster?.stop()
            return "master killed with SIGKILL"
        case .restartOldMaster:
            try await waitForClusterFailover()
            try await oldMaster?.start()
            return "old master restarted"
        case .freezeMaster:
            oldMaster = try await master
            oldMaster?.freeze()
            return "master frozen with SIGSTOP"
        case .wakeOldMaster:
            try await waitForClusterFailover()
            oldMaster?.wake()
            return "old master resumed"
        case .manualFailover:
            return try await failOver()
        case .beginResharding:
            return try await beginResharding()
        case .finishResharding:
            guard let migration else { throw LabError("no resharding has begun") }
            try await cluster.redisCluster?.finish(migration)
            return "resharding finished"
        }
    }

    /// Waits until no failover is in progress and the master has all its replicas again.
    func waitUntilHealthy() async throws {
        try await cluster.redisCluster?.waitUntilHealthy()
        guard let sentinel = cluster.sentinel else { return }
        try await eventually("the Redis master has both replicas", within: .seconds(120), every: .seconds(1)) {
            for member in sentinel.sentinels {
                let state = try await member.run("SENTINEL", "MASTER", SentinelSet.name)
                guard state.contains("\nflags\nmaster\n") else { return false }
            }
            let replication = try await master.run("INFO", "replication")
            return replication.ranges(of: "state=online").count == servers.count - 1
        }
    }

    private var servers: [RedisServer] { cluster.sentinel?.servers ?? cluster.redisCluster?.servers ?? [cluster.redis] }

    private var master: RedisServer {
        get async throws {
            if let redisCluster = cluster.redisCluster { return try await redisCluster.master() }
            return try await cluster.sentinel?.master() ?? cluster.redis
        }
    }

    private var masterAndReplicas: [RedisServer] {
        get async throws {
            guard let redisCluster = cluster.redisCluster else { return servers }
            let master = try await redisCluster.master()
            return [master] + redisCluster.replicas(of: master)
        }
    }

    /// A master that returned before its replicas had held an election would simply keep the slot.
    private func waitForClusterFailover() async throws {
        guard let oldMaster else { return }
        try await cluster.redisCluster?.waitForMaster(after: oldMaster)
    }

    private func failOver() async throws -> String {
        if let redisCluster = cluster.redisCluster {
            try await redisCluster.failOver()
            return "CLUSTER FAILOVER"
        }
        try await eventually("Sentinel accepts the failover", every: .milliseconds(500)) {
            try await cluster.sentinel?.sentinels[0].run("SENTINEL", "FAILOVER", SentinelSet.name) == "OK"
        }
        return "SENTINEL FAILOVER"
    }

    private mutating func beginResharding() async throws -> String {
        guard let redisCluster = cluster.redisCluster else { throw LabError("resharding needs a Redis Cluster") }
        let migration = try await redisCluster.beginMigration()
        self.migration = migration

        let keys = try await redisCluster.remainingKeys(in: migration)
        let half = Array(keys.prefix(keys.count / 2))
        try await redisCluster.move(half, in: migration)
        return "resharding begun, \(half.count) of \(keys.count) keys moved"
    }

    /// Retries after an error reply, because Sentinel may replace a master that is merely slow.
    private func runOnMaster(_ command: String...) async throws {
        var reply = ""
        try await eventually("Redis accepts \(command[0]): \(reply)", every: .milliseconds(500)) {
            reply = try await master.run(command)
            return reply.prefixMatch(of: /ERR|OOM|READONLY|LOADING|MOVED|CLUSTERDOWN/) == nil
        }
    }

    private func dump() async throws -> Data {
        try await runOnMaster("SAVE")
        return try await Data(contentsOf: URL(filePath: master.dumpFile))
    }

    /// Restarts all servers, with the same data on the master and its replicas so that no failover undoes the fault.
    private func restart(_ contents: StormSchedule.Contents) async throws {
        let data: Data? =
            switch contents {
            case .intact: dataAtCrash
            case .snapshot: snapshot
            case .empty: nil
            }
        for server in servers {
            try? FileManager.default.removeItem(atPath: server.dumpFile)
        }
        for server in holdersAtCrash {
            try data?.write(to: URL(filePath: server.dumpFile))
        }
        try await servers.concurrentMap { try await $0.start() }
    }

    private func setMaxMemory(_ limit: String) async throws {
        for server in servers {
            try await server.run("CONFIG", "SET", "maxmemory", limit)
        }
    }

    private func deleteKey(_ choice: Int) async throws -> String {
        let listing = try await master.run("--scan", "--pattern", cluster.redisKey("*"))
        let keys = listing.split(separator: "\n").sorted()
        guard !keys.isEmpty else { return "no key to delete" }

        let key = String(keys[choice % keys.count])
        try await runOnMaster("DEL", key)
        return "DEL \(key)"
    }
}
