internal import ClusterObservation
internal import Subprocess

/// The failures that callers must not notice; the tests try each once, the benchmark many times.
package enum ClusterFault: String, CaseIterable, Sendable {
    case leaderStopped = "leader-stopped"
    /// SIGKILL, followed by `wxkeeper release`.
    case leaderKilled = "leader-killed"
    case machineLost = "machine-lost"
    case leaderFrozen = "leader-frozen"
    /// From Redis and the other nodes, but not from WeChat or callers.
    case leaderCutOff = "leader-cut-off"
    case redisKilled = "redis-killed"
    case redisEmptied = "redis-emptied"
    /// From the copy that `prepare` made.
    case redisRestored = "redis-restored"
    case sentinelFailover = "sentinel-failover"

    /// How soon another node leads; nil if Redis fails, because the leader may then stay.
    package var takeoverBound: Duration? {
        switch self {
        case .leaderStopped: .milliseconds(100)
        case .leaderKilled: .milliseconds(200)
        case .machineLost, .leaderFrozen, .leaderCutOff: ClusterPlan.takeoverBound
        case .redisKilled, .redisEmptied, .redisRestored, .sentinelFailover: nil
        }
    }

    /// The plan with what this fault needs.
    package func adapt(_ plan: ClusterPlan) -> ClusterPlan {
        var plan = plan
        plan.isSupervised = true
        plan.isRelayed = self == .leaderCutOff
        plan.redisRemembers = self == .redisKilled
        plan.hasSentinels = self == .sentinelFailover
        return plan
    }

    /// Call this some time before each `inflict`.
    package func prepare(_ cluster: Cluster) async throws {
        if self == .redisRestored { try await cluster.redis.writeDown() }
        try await cluster.replicatedRedis?.awaitCopies()
    }

    /// Causes the fault, waits for a leader, and returns when the cluster is whole again.
    ///
    /// The takeover counts from the fault or, if Redis was down, from its return.
    package func inflict(on cluster: Cluster) async throws -> Takeover {
        let leader = try await cluster.awaitLeader()
        var redis = try await cluster.replicatedRedis?.master() ?? cluster.redis
        var start = ContinuousClock.now
        switch self {
        case .leaderStopped: try leader.askToLeave()
        case .leaderKilled: try leader.send(.kill)
        case .machineLost: try await leader.loseMachine()
        case .leaderFrozen: try leader.send(.suspend)
        case .leaderCutOff:
            await leader.links?.redis.cut()
            await leader.links?.peers.cut()
        case .redisKilled, .redisRestored:
            try await redis.kill()
            try await eventually("the lease runs out") { try await cluster.leader() == nil }
            try await redis.start()
            start = .now
        case .redisEmptied: try await redis.run("FLUSHALL")
        case .sentinelFailover:
            try await redis.kill()
            redis = try await cluster.replicatedRedis?.successor(of: redis) ?? redis
        }
        let mayLeaderStay = takeoverBound == nil
        if mayLeaderStay { try await redis.awaitHeartbeat() }
        let takeover = try await cluster.takeover(from: mayLeaderStay ? nil : leader, since: start)
        if self == .leaderStopped { _ = try await leader.process.ended(within: .seconds(30)) }
        if self == .leaderFrozen || self == .leaderCutOff { try await hold("the fault goes on", for: .seconds(3)) }
        try await cluster.mend()
        try await cluster.awaitHealth()
        return takeover
    }
}
