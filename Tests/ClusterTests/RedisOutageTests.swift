import ClusterObservation
import LocalCluster
import Subprocess
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Redis is away, or has lost something.
    @Suite struct RedisOutageTests {
        @Test func withoutRedis_EveryNodeServes_AndNobodyCallsWeChat() async throws {
            try await withCluster(.quickToStart) { cluster in
                let app = cluster.plan.apps[0]
                let token = try await cluster.token(of: app)
                try cluster.redis.send(.suspend)
                try await eventually("the lease runs out") { try await cluster.leader() == nil }
                let (verdict, _) = try await cluster.trial("Redis frozen") { trial in
                    let held = try await cluster.refresh(app, reporting: token, at: cluster.nodes[0].port)
                    #expect(held.status == 503 && held.retryAfter != nil)
                    for node in cluster.nodes {
                        #expect(await node.status("/readyz") == 200)
                        let answer = try await cluster.read(app, from: node.port)
                        #expect(answer.token == token && answer.fields.stale == true)
                    }
                    #expect(trial.checker.calls.isEmpty)
                    try await cluster.mend()
                }
                verdict.expectUnnoticed()
            }
        }

        @Test func deletedRecord_IsRestoredFromMemory() async throws {
            try await withCluster(.quickToStart) { cluster in
                let (app, checker) = (cluster.plan.apps[0], Checker(cluster))
                let before = try await cluster.storedFingerprint(app)
                #expect(try await cluster.redis.run("DEL", cluster.key(of: app)) == "1\n")
                try await eventually("the record is back", every: .milliseconds(100)) {
                    try await cluster.storedFingerprint(app) == before
                }
                #expect(checker.issues == 0)
            }
        }

        /// No node remembers the newer tokens, and no caller reports the old ones.
        @Test func oldCopyRestoredWhileAllNodesAreDown_HasItsDeadTokensReplaced() async throws {
            try await withCluster { cluster in
                var copied: [String] = []
                #expect(try await cluster.redis.run("SAVE") == "OK\n")
                for app in cluster.plan.apps {
                    let old = try await cluster.token(of: app)
                    copied.append(old)
                    try cluster.wechat.revoke(app.id)
                    _ = try await cluster.replacements(of: old, of: app, within: .seconds(20))
                }
                for node in cluster.nodes { try await node.loseMachine() }
                try await cluster.redis.kill()
                try await cluster.mend()
                for (app, old) in zip(cluster.plan.apps, copied) {
                    try await cluster.awaitToken(of: app, replacing: old)
                }
            }
        }

        /// The nodes cannot tell this from being cut off together with a master that has been replaced.
        @Test func masterWithoutReplicas_AllowsNoRotation_UntilOneIsBack() async throws {
            var plan = ClusterPlan.soonRotated
            plan.hasSentinels = true
            try await withCluster(plan) { cluster in
                let redis = try #require(cluster.replicatedRedis)
                let master = try await redis.awaitCopies()
                let (app, checker) = (plan.apps[0], Checker(cluster))
                for replica in redis.servers where replica !== master { try replica.send(.suspend) }
                #expect(try await cluster.operate("refresh", ["appid": app.id], at: cluster.front).status != 200)
                #expect(checker.issues == 0 && checker.terms == 0)
                try await cluster.awaitHealth()
                try await cluster.mend()
                try await cluster.rotate(app)
            }
        }
    }
}
