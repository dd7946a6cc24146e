import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests routine operations on a cluster, and recovery from common errors.
@Suite struct OperationTests {
    private let otherSecret = String(repeating: "ab", count: 16)

    @Test func reloadAddsAnAppAndSurvivesABadFile() async throws {
        try await withCluster { cluster in
            await cluster.expectNoClientImpact(rotations: 1) {
                let app = LabApp("wxnew")
                cluster.wechat.put(app.simulated)
                try cluster.reload(replacing: "clients:", with: "  - \(app.yaml)\nclients:")
                try await cluster.token(of: app.id)

                try cluster.reload(replacing: "clients:", with: "cleints:")
                for node in cluster.nodes {
                    try await node.process?.waitFor("cleints")
                }
            }
        }
    }

    @Test func aFailedReloadRaisesAnAlarmOnAllNodesUntilAReloadSucceeds() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.startNodes()
            let brokenNode = try await cluster.follower()
            let alarm = "reload failed on node \(brokenNode.name)"

            try brokenNode.reload(replacing: "clients:", with: "cleints:")
            try await eventually("the webhook receives the alarm") { cluster.alarms.contains(alarm) }
            try await cluster.waitUntilAllNodesShow(alarm)
            try await eventually(brokenNode.http, shows: #"wxkeeper_alarms{kind="reload-failed"} 1"#, at: "/metrics")

            try brokenNode.reload(replacing: "cleints:", with: "clients:")
            for node in cluster.nodes {
                try await eventually("the alarm clears") { try await !node.http.get("/status").text.contains(alarm) }
            }
        }
    }

    @Test func aFollowerForwardsOperatorRequestsAndTheHistoryRecordsTheClient() async throws {
        try await withCluster { cluster in
            let leader = try await cluster.leader()
            let follower = try await cluster.follower()
            let old = try await cluster.token(of: stable)

            try await follower.http.forceRefresh(stable) { cluster.wechat.token(of: stable) != old }
            try await eventually(leader.http, shows: #""type":"operator-request""#, at: "/history")

            let reply = try await follower.http.post("/operate/step-down")
            #expect(reply.status == 200)
            #expect(try await reply["leader"] == cluster.leader(after: leader).name)

            try await eventually(follower.http, shows: "lab requested a step-down", at: "/history")
            #expect(try await follower.http.get("/history").text.ranges(of: "requested a step-down").count == 1)
        }
    }

    @Test func statusShowsTheVersionConfigurationAndReloadTimeOfEveryNode() async throws {
        struct Status: Decodable {
            struct Node: Decodable {
                let version: String
                let configuration: String
                let startedAt: String
                let reloadedAt: String?
            }
            let nodes: [Node]
        }

        try await withCluster { cluster in
            try await cluster.waitForHeartbeats()
            try cluster.nodes[1].reload(replacing: "can: [call, login]", with: "can: [call]")
            try await eventually(cluster.nodes[0].http, shows: "reloaded_at")
            try await eventually(cluster.nodes[0].http, shows: #""clients_differ":true"#)

            let body = try await cluster.nodes[0].http.get("/status").body
            let nodes = try JSON.decode(Status.self, from: body, snakeCase: true).nodes
            #expect(nodes.map { $0.reloadedAt != nil } == [false, true, false])
            #expect(nodes.map { $0.configuration == nodes[0].configuration } == [true, false, true])
        }
    }

    @Test func allNodesReportAFailingWebhookUntilATestAlarmIsDelivered() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.recover()
            let sender = try await cluster.follower()
            let environment = ["WXKEEPER_URL": sender.http.url, "WXKEEPER_KEY": cluster.plan.key]
            cluster.wechat.arm(SimulatedFault(.error(93000), app: "robot", times: 1))

            let failed = try await ProcessResult(running: "wxkeeper", ["alarm", "test"], environment: environment)
            #expect(failed.terminationStatus == .exited(1))
            #expect(failed.errors.contains("errcode 93000"))
            try await cluster.waitUntilAllNodesShow(#""code":"webhook-failing""#)

            try await ProcessResult(running: "wxkeeper", ["alarm", "test"], environment: environment).checked()
            #expect(cluster.alarms.contains("[TEST]"))
            try await cluster.waitUntilAllNodesShow("everything is working")
        }
    }

    @Test func theChineseHistoryDoesNotDescribeAStepDownAsARefresh() async throws {
        try await withCluster { cluster in
            let leader = try await cluster.leader()
            let environment = [
                "WXKEEPER_URL": leader.http.url,
                "WXKEEPER_KEY": cluster.plan.key,
                "WXKEEPER_LANG": "zh",
            ]
            try await eventually("the leader steps down", every: .milliseconds(250)) {
                let stepDown = try await ProcessResult(running: "wxkeeper", ["step-down"], environment: environment)
                return stepDown.terminationStatus == .exited(0)
            }

            var history = ""
            try await eventually("the history shows the step-down", every: .milliseconds(250)) {
                history = try await ProcessResult(running: "wxkeeper", ["history"], environment: environment).output
                return history.contains("主动让出 leader")
            }
            #expect(history.contains("主动让出 leader（手动切换 leader）"))
        }
    }

    @Test func reloadAppliesANewCertificate() async throws {
        try await withCluster {
            $0.hasTLS = true
            $0.nodes = 1
        } do: { cluster in
            let old = try #require(cluster.certificate)
            let new = try await Certificate.make(in: cluster.sandbox, as: "new")
            var caller = cluster.front
            caller.caFile = new.path
            #expect(await caller.token(of: stable) == nil)

            try cluster.reload(replacing: "\(old.path), key: \(old.keyPath)", with: "\(new.path), key: \(new.keyPath)")
            try await eventually("the node serves the new certificate") { await caller.token(of: stable) != nil }
        }
    }

    @Test func theTokenSurvivesKillingAllNodes() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
        } do: { cluster in
            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.recover()

            #expect(cluster.wechat.calls.count(where: \.isForced) == 0)
            #expect(cluster.issuedTokens == 1)
        }
    }

    @Test func aNodeWithTheWrongClusterSecretReportsItAndNeverLeads() async throws {
        try await withCluster { cluster in
            let secret = cluster.plan.clusterSecret
            let misconfigured = try await cluster.follower()
            try await misconfigured.stop()
            try misconfigured.configure(replacing: secret, with: String(secret.reversed()))
            try await misconfigured.start()

            try await eventually(misconfigured.http, shows: "cluster.secret")
            #expect(try await misconfigured.http.get("/readyz").status == 503)

            for node in cluster.nodes where node !== misconfigured {
                try await node.stop()
            }
            try await cluster.redis.run("SET", cluster.redisKey("roster"), "foreign")
            let entry = { try await cluster.redis.run("HGET", cluster.redisKey("nodes"), misconfigured.name) }
            for _ in 1...2 {
                let lastTick = try await entry()
                try await eventually("the node ticks again") { try await entry() != lastTick }
            }
            #expect(try await cluster.redis.run("GET", cluster.redisKey("roster")) == "foreign")
            #expect(try await cluster.redis.run("HGET", cluster.redisKey("lease"), "node") == "")
        }
    }

    @Test func aReloadRecoversFromAWrongAppSecret() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            let correctSecret = cluster.plan.apps[0].secret
            try cluster.reload(replacing: correctSecret, with: otherSecret)
            try await cluster.startNodes()
            try await cluster.waitUntilAllNodesShow("40125", at: "/token?appid=\(stable)")

            try await expectRecovery(in: cluster) {
                try cluster.reload(replacing: otherSecret, with: correctSecret)
            }
        }
    }

    @Test func everyNodeReportsTheErrorAndTheNextRetryAfterAnAppSecretReset() async throws {
        try await withCluster { cluster in
            let deadToken = try #require(cluster.wechat.token(of: stable))
            cluster.wechat.put(SimulatedApp(id: stable, secret: otherSecret))
            cluster.wechat.revoke(stable)
            try await cluster.front.report(deadToken, of: stable)

            try await cluster.waitUntilAllNodesShow("40125", at: "/token?appid=\(stable)")
            // The next retry is almost an hour away, so the value is 35xx seconds.
            try await cluster.waitUntilAllNodesShow(#""next_attempt_seconds":35"#, at: "/status?search=\(stable)")
        }
    }

    @Test func aForcedRefreshRecoversAfterTheAllowListIsFixed() async throws {
        try await withCluster {
            $0.apps[0].simulated.allowList = ["192.0.2.1"]
            $0.startsNodes = false
        } do: { cluster in
            try await cluster.startNodes()
            try await eventually(cluster.front, shows: "40164", at: "/token?appid=\(stable)")

            cluster.wechat.put(SimulatedApp(id: stable, secret: cluster.plan.apps[0].secret))
            try await expectRecovery(in: cluster) {
                try await cluster.front.forceRefresh(stable) { cluster.issuedTokens > 0 }
            }
        }
    }

    @Test func everyNodeReportsAnAddressThatWeChatRejectedInAGatewayCall() async throws {
        try await withCluster { cluster in
            var app = cluster.plan.apps[0].simulated
            app.allowList = ["192.0.2.1"]
            cluster.wechat.put(app)

            let follower = try await cluster.follower()
            let response = try await follower.http.get("/cgi-bin/menu/get?access_token=\(cluster.plan.callerKey)")
            #expect(response["errcode"] == "40164")
            try await cluster.waitUntilAllNodesShow("127.0.0.1 of node \(follower.name)")
        }
    }

    /// Expects that every node serves a token after `repair`.
    ///
    /// Nodes back off for minutes after a rejection, so this times out unless `repair` triggers an immediate retry.
    private func expectRecovery(in cluster: Cluster, by repair: () async throws -> Void) async throws {
        try await repair()
        try await cluster.token(of: stable)
    }
}
