import FoundationEssentials

/// Applies a storm's faults to a cluster's Redis, with or without Sentinel.
///
/// No key names are hardcoded, so keys added by new features are covered automatically.
struct RedisFaults {
    /// A script may exceed `maxmemory` once it has started writing, so Redis stays full whatever the nodes delete.
    private static let fillScript = "for i = 1, 20 do redis.call('SETRANGE', 'foreign:' .. i, 1048575, 'x') end"
    private static let freeScript = "for i = 1, 20 do redis.call('DEL', 'foreign:' .. i) end"

    private let cluster: Cluster
    private var snapshot: Data?
    private var dataAtCrash: Data?
    private var killedMaster: RedisServer?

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
            killedMaster = try await master
            await killedMaster?.stop()
            return "master killed with SIGKILL"
        case .restartOldMaster:
            try await killedMaster?.start()
            return "old master restarted"
        case .manualFailover:
            try await eventually("Sentinel accepts the failover", every: .milliseconds(500)) {
                try await cluster.sentinel?.sentinels[0].run("SENTINEL", "FAILOVER", SentinelSet.name) == "OK"
            }
            return "SENTINEL FAILOVER"
        }
    }

    /// With Sentinel, waits until no failover is in progress and the master has both replicas again.
    func waitUntilHealthy() async throws {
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

    private var servers: [RedisServer] { cluster.sentinel?.servers ?? [cluster.redis] }

    private var master: RedisServer {
        get async throws { try await cluster.sentinel?.master() ?? cluster.redis }
    }

    /// Retries after an error reply, because Sentinel may replace a master that is merely slow.
    private func runOnMaster(_ command: String...) async throws {
        var reply = ""
        try await eventually("Redis accepts \(command[0]): \(reply)", every: .milliseconds(500)) {
            reply = try await master.run(command)
            return reply.prefixMatch(of: /ERR|OOM|READONLY|LOADING/) == nil
        }
    }

    private func dump() async throws -> Data {
        try await runOnMaster("SAVE")
        return try await Data(contentsOf: URL(filePath: master.dumpFile))
    }

    /// Restarts all servers with the same data, so that a failover cannot undo the fault.
    private func restart(_ contents: StormSchedule.Contents) async throws {
        let data: Data? =
            switch contents {
            case .intact: dataAtCrash
            case .snapshot: snapshot
            case .empty: nil
            }
        for server in servers {
            try? FileManager.default.removeItem(atPath: server.dumpFile)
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
