import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests what a cluster does when another program invalidates its tokens.
@Suite(.throttled) struct TokenTests {
    @Test func `a revoked token of any type is replaced, and raises one alarm except in WeCom`() async throws {
        try await withCluster {
            $0.apps = [LabApp(stable), LabApp(classic, .classic), LabApp(office, .wecom)]
            $0.watch = .seconds(2)
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.recover()

            let apps = cluster.plan.apps.map(\.id)
            for app in apps {
                cluster.wechat.revoke(app)
            }
            for app in apps {
                try await cluster.token(of: app)
            }

            try await eventually("alarms name both apps: \(cluster.alarms)", within: .seconds(180)) {
                [stable, classic].allSatisfy { cluster.alarms.contains($0) }
            }
            for app in apps {
                #expect(cluster.alarms.ranges(of: app).count == (app == office ? 0 : 1), "\(app)")
            }
            #expect(cluster.alarms.contains("another program"))
            #expect(cluster.issuedTokens == 6)
        }
    }

    @Test func `an accidental second cluster is detected`() async throws {
        var plan = ClusterPlan()
        plan.apps = [LabApp(classic, .classic)]
        plan.nodes = 2
        plan.startsNodes = false
        plan.overlap = .seconds(3)
        plan.watch = .seconds(1)

        // Calls from two clusters may overlap, so we can't use `withCluster`.
        try await Cluster.with(plan) { cluster in
            let otherDatabase = cluster.redis.url + "/1"
            try cluster.nodes[1].configure(replacing: cluster.redis.url, with: otherDatabase)
            try await cluster.nodes[0].start()
            try await cluster.token(of: classic)
            try await cluster.nodes[1].start()

            try await eventually(cluster.front, shows: "the same cluster.redis")
        }
    }
}
