import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Somebody can write to Redis, but does not know the cluster secret.
    @Suite struct HostileRedisTests {
        @Test func doubtSetAgainAndAgain_CostsOneRotationAMinute() async throws {
            try await withCluster { cluster in
                let (verdict, _) = try await cluster.trial("doubt set 50 times a second") { trial in
                    try await cluster.keepSending("HSET", cluster.key(of: cluster.plan.apps[0]), "doubt", "1")
                    try await eventually("the leader believes it once") { trial.checker.issues > 0 }
                    try await hold("the mark keeps coming back", for: .seconds(8))
                }
                verdict.expectRepaired(issues: 1)
            }
        }

        @Test func recordTamperedWithDuringARotation_LeavesNoNodeWithTheDeadToken() async throws {
            let changes = [
                ["HSET", "call", "12345"], ["HSET", "call", "0"], ["HSET", "version", "4000000000000000"],
                ["HSET", "token", "forged"], ["HSET", "window", "2592000000"], ["DEL"], ["SET", "not a hash"],
            ]
            var plan = ClusterPlan.soonRotated
            plan.apps = changes.indices.map { .init("wx-\($0)", .classic) }
            try await withCluster(plan) { cluster in
                let checker = Checker(cluster)
                try cluster.wechat.arm(.init(.delay, delayAfter: .seconds(2)), endpoint: .token, times: changes.count)
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for (app, change) in zip(plan.apps, changes) {
                        group.addTask {
                            let old = try await cluster.token(of: app)
                            try cluster.wechat.revoke(app.id)
                            async let new = cluster.replacements(of: old, of: app, within: .seconds(30))
                            try await eventually("the call is open") { checker.issues(of: app) > 0 }
                            try await cluster.redis.run([change[0], cluster.key(of: app)] + change.dropFirst())
                            _ = try await new
                            try await cluster.awaitToken(of: app, replacing: old)
                            #expect(checker.issues(of: app) <= 2, "\(change)")
                        }
                    }
                    try await group.waitForAll()
                }
                #expect(checker.overlaps == 0)
                try await cluster.awaitHealth()
            }
        }

        /// Overwrites the texts of every hash, or its numbers too, and adds an entry to everything else.
        private static let graffiti = """
            for _, key in ipairs(redis.call('KEYS', 'wxkeeper:*')) do
                if redis.call('TYPE', key).ok == 'hash' then
                    redis.call('HSET', key, ARGV[1], '', 'trouble', '')
                    for _, field in ipairs(redis.call('HKEYS', key)) do
                        if ARGV[2] == 'all' or not tonumber(redis.call('HGET', key, field)) then
                            redis.call('HSET', key, field, ARGV[1])
                        end
                    end
                end
                redis.pcall('LPUSH', key, ARGV[1])
                redis.pcall('ZADD', key, redis.call('TIME')[1] .. '999999', ARGV[1])
            end
            return 'done'
            """

        @Test func textInEveryField_ReachesNoAlarmPageOrLog() async throws {
            var plan = ClusterPlan.quickToStart
            try await AlarmReceiver.with { receiver in
                plan.webhook = receiver.url
                try await withCluster(plan) { cluster in
                    var shown: [String] = []
                    let (verdict, _) = try await cluster.trial("a link in every field") { _ in
                        for fields in ["texts", "all"] {
                            let reply = try await cluster.redis.run(
                                "EVAL", Self.graffiti, "0", "https://evil.example/", fields)
                            try #require(reply == "done\n")
                            try await eventually("the record is restored", every: .milliseconds(500)) {
                                for path in ["/", "/status", "/health", "/history", "/metrics"] {
                                    for node in cluster.nodes { shown.append(try await cluster.page(path, of: node)) }
                                }
                                return try await !cluster.storedFingerprint(plan.apps[0]).contains("evil")
                            }
                        }
                        try await eventually("an alarm is posted") { try !receiver.raised("redis-foreign").isEmpty }
                    }
                    verdict.expectUnnoticed()
                    let everything = shown + receiver.bodies + cluster.nodes.map(\.log)
                    let leak = everything.first { $0.contains("evil.example") }
                    #expect(leak == nil)
                }
            }
        }
    }
}
