import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Nodes whose configurations differ, as they do during a rolling change.
    @Suite struct DifferentNodesTests {
        @Test func leaderWithLongerTimes_KeepsItsLease_AndItsCallIsWaitedFor() async throws {
            var plan = ClusterPlan(overlap: .seconds(40), apps: [.init("wx-classic", .classic)])
            (plan.ttl, plan.timeout, plan.isRelayed) = ("3s", "1s", true)
            plan.nodePrograms = ["a": try BuiltProgram.path]  // Makes it the first leader.
            try await withCluster(plan) { cluster in
                try cluster.nodes[0].configure(replacing: "ttl: 3s", with: "ttl: 12s")
                try cluster.nodes[0].configure(replacing: "timeout: 1s", with: "timeout: 9s")
            } _: { cluster in
                let (app, slow, checker) = (plan.apps[0], cluster.nodes[0], Checker(cluster))
                #expect(cluster.terms == 1)
                let old = try await cluster.token(of: app)
                try cluster.wechat.arm(.init(.delay, delayBefore: .seconds(8.5)), endpoint: .token, times: 1)
                async let order = cluster.operate("refresh", ["appid": app.id], at: slow.port)
                try await eventually("the call is open") { checker.calls.contains { $0.endpoint == .token } }
                await slow.links?.redis.cut()
                try await eventually("the next leader has called too", within: .seconds(40)) { checker.issues == 2 }
                #expect(checker.overlaps == 0)
                _ = try await order
                try await cluster.mend()
                try await cluster.awaitToken(of: app, replacing: old)
            }
        }

        @Test func followerWithAnotherApp_StaysReady_AndSaysSo() async throws {
            try await withCluster(.quickToStart) { cluster in
                let follower = cluster.followers(of: try await cluster.awaitLeader())[0]
                try await cluster.write(cluster.plan.apps + [.init("wx-new", .classic)])
                try await follower.restart()
                try await eventually("it is ready") { await follower.status("/readyz") == 200 }
                try await cluster.awaitAlarm("apps-differ", at: follower)
            }
        }

        @Test func followerWithAnotherClusterSecret_DisturbsNobody_AndSaysSo() async throws {
            try await withCluster(.quickToStart) { cluster in
                let (app, leader) = (cluster.plan.apps[0], try await cluster.awaitLeader())
                let (stranger, checker) = (cluster.followers(of: leader)[0], Checker(cluster))
                let stored = try await cluster.storedFingerprint(app)
                try cluster.folder.write(FreshSecret.draw("cluster"), to: "cluster.secret")
                try await stranger.restart()
                try await cluster.awaitAlarm("redis-foreign", at: stranger)
                try await hold("it could take the lease by now", for: .seconds(4))
                #expect(await stranger.status("/readyz") == 503)
                #expect(checker.terms == 0 && checker.calls(by: stranger) == 0)
                #expect(try await cluster.storedFingerprint(app) == stored)
            }
        }
    }
}
