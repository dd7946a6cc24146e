import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct OperationTests {
    @Test func reloadAddsAnAppAndSurvivesABadFile() async throws {
        try await withCluster { cluster in
            await cluster.expectUnnoticed(rotations: 1) {
                let app = Cluster.App("wxnew")
                cluster.wechat.put(app.simulated)
                try cluster.reload(replacing: "clients:", with: "  - \(app.yaml)\nclients:")
                try await cluster.token(of: app.id)
                try cluster.reload(replacing: "clients:", with: "cleints:")
                for node in cluster.nodes { try await node.process?.waitFor("cleints") }
            }
        }
    }

    @Test func failedReloadIsAnAlarmEverywhereUntilOneSucceeds() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            for node in cluster.nodes { try await node.start() }
            let broken = try await cluster.follower()
            try broken.configure(replacing: "clients:", with: "cleints:")
            broken.send(.hangUp)
            let words = "reload failed on node \(broken.name)"
            try await eventually("the robot is told", within: .seconds(30)) { cluster.alarms.contains(words) }
            for node in cluster.nodes { try await eventually(node.http, shows: words) }
            try await eventually(broken.http, shows: #"wxkeeper_alarms{kind="reload-failed"} 1"#, at: "/metrics")

            try broken.configure(replacing: "cleints:", with: "clients:")
            broken.send(.hangUp)
            for node in cluster.nodes {
                try await eventually("the alarm is gone") { try await !node.http.get("/status").text.contains(words) }
            }
        }
    }

    @Test func chineseHistoryDoesNotCallAStepDownARefresh() async throws {
        try await withCluster { cluster in
            let leader = try await cluster.leader()
            let environment = [
                "WXKEEPER_URL": leader.http.url, "WXKEEPER_KEY": cluster.plan.key, "WXKEEPER_LANG": "zh",
            ]
            try await eventually("the leader hands over", every: .milliseconds(250)) {
                try await Finished(running: "wxkeeper", ["step-down"], environment: environment).ending == .exited(0)
            }
            var history = ""
            try await eventually("the history has it", every: .milliseconds(250)) {
                history = try await Finished(running: "wxkeeper", ["history"], environment: environment).output
                return history.contains("主动让出 leader")
            }
            #expect(history.contains("主动让出 leader（手动切换 leader）"))
        }
    }

    @Test func reloadPresentsANewCertificate() async throws {
        try await withCluster {
            ($0.hasTLS, $0.nodes) = (true, 1)
        } do: { cluster in
            let (old, new) = (
                try #require(cluster.certificate), try await Certificate.make(in: cluster.sandbox, as: "new")
            )
            var caller = cluster.front
            caller.caFile = new.path
            #expect(await caller.token(of: stable) == nil)
            try cluster.reload(replacing: "\(old.path), key: \(old.keyPath)", with: "\(new.path), key: \(new.keyPath)")
            try await eventually("it is presented") { await caller.token(of: stable) != nil }
        }
    }

    @Test func clusterThatIsKilledAltogetherReturnsWithTheSameToken() async throws {
        try await withCluster { cluster in
            for node in cluster.nodes { await node.kill() }
            try await cluster.mend()
            #expect(cluster.wechat.calls.count(where: \.isForced) == 0 && cluster.issued == 1)
        }
    }

    @Test func nodeWithAnotherClusterSecretStaysOutAndSaysWhy() async throws {
        try await withCluster { cluster in
            let stranger = try await cluster.follower()
            try await stranger.stop()
            try stranger.configure(
                replacing: cluster.plan.clusterSecret,
                with: String(cluster.plan.clusterSecret.reversed())
            )
            try await stranger.start()
            try await eventually(stranger.http, shows: "cluster.secret")
            #expect(try await stranger.http.get("/readyz").status == 503)
        }
    }

    @Test func wrongAppSecretIsMendedByAReload() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            let (right, wrong) = (cluster.plan.apps[0].secret, String(repeating: "ab", count: 16))
            try cluster.reload(replacing: right, with: wrong)
            for node in cluster.nodes { try await node.start() }
            for node in cluster.nodes { try await eventually(node.http, shows: "40125", at: "/token?appid=\(stable)") }
            try await expectMended("wrong AppSecret", in: cluster) { try cluster.reload(replacing: wrong, with: right) }
        }
    }

    @Test func afterAnAppSecretResetEveryNodeGivesTheReasonAndTheNextAttempt() async throws {
        try await withCluster { cluster in
            let dead = try #require(cluster.wechat.token(of: stable))
            cluster.wechat.put(SimulatedApp(id: stable, secret: String(repeating: "ab", count: 16)))
            cluster.wechat.revoke(stable)
            _ = try await cluster.front.report(dead, of: stable)
            for node in cluster.nodes {
                try await eventually(node.http, shows: "40125", at: "/token?appid=\(stable)")
                try await eventually(node.http, shows: #""next_attempt_seconds":35"#, at: "/status?search=\(stable)")
            }
        }
    }

    @Test func allowListIsMendedByAnOrder() async throws {
        try await withCluster {
            ($0.apps[0].simulated.allowList, $0.startsNodes) = (["192.0.2.1"], false)
        } do: { cluster in
            for node in cluster.nodes { try await node.start() }
            try await eventually(cluster.front, shows: "40164", at: "/token?appid=\(stable)")
            // No order is carried out this soon after the start (rule 4), which would spoil the measurement.
            if isLongRun { try await Task.sleep(for: Schedule().callWindow) }
            cluster.wechat.put(SimulatedApp(id: stable, secret: cluster.plan.apps[0].secret))
            try await expectMended("allow-list", in: cluster) {
                try await cluster.front.order(stable) { cluster.issued > 0 }
            }
        }
    }

    @Test func everyNodesPageNamesTheAddressRefusedAtAnothersGateway() async throws {
        try await withCluster { cluster in
            var app = cluster.plan.apps[0].simulated
            app.allowList = ["192.0.2.1"]
            cluster.wechat.put(app)
            let refused = try await cluster.follower()
            let call = "/cgi-bin/menu/get?access_token=\(cluster.plan.callerKey)"
            #expect(try await refused.http.get(call)["errcode"] == "40164")
            for node in cluster.nodes { try await eventually(node.http, shows: "127.0.0.1 of node \(refused.name)") }
        }
    }

    /// A classic token, or a forced one, takes 5.8 s longer: no rotating call follows a change of Redis any sooner.
    @Test func lostRedisCostsNoReadAndIsMendedByStartingIt() async throws {
        try await withCluster { cluster in
            await cluster.expectUnnoticed {
                await cluster.redis.stop()
                try await eventually(cluster.front, shows: #""stale":true"#, at: "/token?appid=\(stable)")
                #expect(try await cluster.front.get("/readyz").status == 200)
            }
            let dead = cluster.wechat.token(of: stable)
            cluster.wechat.revoke(stable)
            try await expectMended("lost Redis", in: cluster) {
                try await cluster.redis.start()
                try await eventually("a report is heard", every: .milliseconds(200)) {
                    try await cluster.front.report(dead, of: stable)
                    return cluster.wechat.token(of: stable) != dead
                }
            }
        }
    }

    /// Left alone, a node would pause for minutes after a refusal: longer than `token(of:)` waits.
    private func expectMended(_ trouble: String, in cluster: Cluster, by order: () async throws -> Void) async throws {
        let start = ContinuousClock.now
        try await order()
        try await cluster.token(of: stable)
        guard isLongRun else { return }
        print("\(trouble): every node serves a token \((.now - start).milliseconds) ms after the order")
        #expect(.now - start < .seconds(5))
    }
}
