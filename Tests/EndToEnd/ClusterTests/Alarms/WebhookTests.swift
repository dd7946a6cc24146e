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

    @Test(.enabled(if: isLongRun, "needs --long"))
    func `the leader announces a node that has lost both WeChat and the webhook`() async throws {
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
