import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Redis is set up badly for us: the leader must not flap, and the log must say what to change.
    @Suite struct RedisSettingsTests {
        @Test(arguments: ["allkeys-lru", "volatile-ttl"])
        func evictionUnderMemoryPressure_KeepsTheLeader_AndIsExplained(policy: String) async throws {
            var plan = ClusterPlan()
            plan.redisOptions = ["--maxmemory", "4mb", "--maxmemory-policy", policy]
            try await withCluster(plan) { cluster in
                let (verdict, _) = try await cluster.trial("\(policy) under memory pressure") { _ in
                    let fill = "redis.call('SET', table.concat(redis.call('TIME')), string.rep('x', 2e4), 'EX', 600)"
                    try await cluster.keepSending("EVAL", fill, "0")
                    try await eventually("Redis evicts keys", every: .milliseconds(200)) {
                        try await !cluster.redis.run("INFO", "stats").contains("evicted_keys:0")
                    }
                    try await hold("another program fills Redis", for: .seconds(8))
                }
                verdict.expectUnnoticed()
                #expect(cluster.nodes.count { $0.log.contains("took the lease") } == 1)
                // None of our keys expires, so the volatile policies never touch them.
                if policy == "allkeys-lru" { #expect(cluster.lines(saying: "noeviction") > 0) }
            }
        }

        @Test func renamedCommands_StopNeitherLeaseNorRotation() async throws {
            var plan = ClusterPlan()
            plan.redisOptions = ["INFO", "CONFIG", "CLIENT"].flatMap { ["--rename-command", $0, "hidden-\($0)"] }
            try await withCluster(plan) { cluster in
                try #require(try await cluster.redis.run("INFO").contains("unknown command"))
                try await cluster.rotate(plan.apps[0])
                #expect(cluster.terms == 1)
                #expect(cluster.lines(saying: "INFO") > 0)
            }
        }

        @Test func newPassword_CostsNoRead_AndIsExplained() async throws {
            var plan = ClusterPlan.quickToStart
            plan.redisPassword = "old"
            try await withCluster(plan) { cluster in
                let (verdict, _) = try await cluster.trial("a new password") { trial in
                    try await cluster.redis.run("CONFIG", "SET", "requirepass", "new")
                    try await cluster.redis.run("-a", "new", "CLIENT", "KILL", "TYPE", "normal")
                    try await eventually("the lease runs out") { try await cluster.leader() == nil }
                    for node in cluster.nodes {
                        try await cluster.awaitAlarm("redis-refusing", at: node)
                        #expect(node.log.contains(/password.*cluster\.redis/))
                    }
                    try await cluster.redis.run("-a", "new", "CONFIG", "SET", "requirepass", "old")
                    try await trial.refreshIsAnswered(since: .now)
                }
                verdict.expectUnnoticed()
                #expect(verdict.terms <= 1)
            }
        }

        /// Connecting takes several round trips, together longer than one command may take.
        @Test func distantRedis_IsReached_AndReconnectedWithinTheLease() async throws {
            var plan = ClusterPlan.quickToStart
            (plan.isRelayed, plan.redisPassword) = (true, "hush")
            plan.redisDistance = .milliseconds(isLong ? 400 : 200)
            try await withCluster(plan) { cluster in
                let (verdict, _) = try await cluster.trial("Redis \(plan.redisDistance) away") { _ in
                    try await cluster.redis.run("CLIENT", "KILL", "TYPE", "normal")
                    try await hold("the lease would run out", for: .seconds(5))
                }
                verdict.expectUnnoticed()
                #expect(verdict.failedRefreshes == 0 && verdict.terms == 0)
            }
        }
    }
}
