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
}
