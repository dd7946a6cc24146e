import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests the alarm webhook of a cluster.
@Suite(.throttled) struct WebhookTests {
    @Test func `all nodes report a failing webhook until a test alarm is delivered`() async throws {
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

    @Test func `a follower announces a reset secret if the first node cannot, and a restart does not repeat it`()
        async throws
    {
        try await withCluster {
            $0.startsNodes = false
            $0.watch = .seconds(5)
        } do: { cluster in
            try cluster.collectAlarms()
            let first = cluster.nodes[0]
            try first.configure(replacing: "\(cluster.wechat.port)/cgi-bin/message", with: "1/cgi-bin/message")
            try await cluster.recover()
            try await cluster.waitForHeartbeats()

            cluster.wechat.put(SimulatedApp(id: stable, secret: String(repeating: "ab", count: 16)))
            try await eventually("the alarm arrives") { cluster.alarms.contains("[credentials-rejected]") }
            try await cluster.waitUntilAllNodesRememberSending("credentials-rejected")

            // Without its peers, the node has only its own file to go by.
            for node in cluster.nodes {
                try await node.stop()
            }
            let follower = cluster.nodes[1]
            try await follower.start()
            try await eventually(follower.http, shows: #""code":"credentials-rejected""#)

            // An urgent alarm that comes later shows that the restarted node has had its chance to repeat the first.
            try follower.reload(replacing: "clients:", with: "clinets:")
            try await eventually("the second alarm arrives") { cluster.alarms.contains("[reload-failed]") }
            #expect(cluster.alarms.ranges(of: "[credentials-rejected]").count == 1)
        }
    }

    @Test func `a reload applies a new webhook`() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            try cluster.collectAlarms()

            let reload = try await ProcessResult(running: "wxkeeper", ["reload", "--config", cluster.nodes[0].file])
            try await cluster.front.run("alarm", "test").checked()

            #expect(!(reload.output + reload.errors).contains("restart"))
            #expect(cluster.alarms.contains("[TEST]"))
        }
    }

    @Test(.enabled(if: isLongRun, "needs --long"))
    func `a node that has lost both WeChat and the webhook is announced by another`() async throws {
        try await withCluster {
            $0.startsNodes = false
            $0.relays = [.wechat]
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.recover()
            let cutOff = try await cluster.follower()
            let summary = "node \(cutOff.name) cannot reach WeChat"

            // A node notices the fault when a call fails.
            try cutOff.relay(.wechat).cut(.refused)
            let caller = cutOff.http.using(key: cluster.plan.callerKey)
            try await caller.send("GET", "/cgi-bin/menu/get?appid=\(stable)")

            try await eventually("the alarm arrives", within: .seconds(240)) { cluster.alarms.contains(summary) }
            for node in cluster.nodes {
                let status = try await node.http.get("/status").text
                #expect(status.ranges(of: #""code":"node-cannot-reach-wechat""#).count == 1)
            }
        }
    }
}
