import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import TestSupport
import Testing

@testable import Basics
@testable import KeeperNode

/// Alarms as robots get them.
@Suite struct WebhookTests {
    private func webhook(
        _ settings: String,
        url: String = "https://robot.example/x?key=1",
        proxy: Secret? = nil
    ) throws -> Webhook {
        let alarms = try configuration("alarms: { webhook: { value: '\(url)' }, \(settings) }")
            .alarms
        return Webhook(settings: try #require(alarms), proxy: proxy, cluster: "prod", node: NodeName("a")) { app($0) }
    }

    private func group(_ state: AlarmGroup.State = .raised, apps: Int = 1) -> AlarmGroup {
        AlarmGroup(
            state: state,
            alarms: (1...apps).map { .externalRotation(CredentialID(AppID("wx\($0)")), isSingleNode: false) }
        )
    }

    @Test func messageFitsARobotAndSaysWhenItIsOver() throws {
        let webhook = try webhook("language: zh")
        let groups = webhook.fitting([group(.cleared)] + Array(repeating: group(apps: 50), count: 20))
        let text = webhook.text(of: groups, more: 7)
        #expect(text.utf8.count <= 2048 && text.ranges(of: "处理方法").count == 1)
        for part in ["【已恢复】原告警：商城 (wx1)", "等 50 个", "另有 7 条"] { #expect(text.contains(part)) }
    }

    @Test func onlyWeComRobotsAreReachedThroughTheProxy() async throws {
        try await Sandbox.with { sandbox in
            let (port, closed) = try (sandbox.port(), sandbox.port())
            let server = try await sandbox.start(
                "python3",
                ["-um", "http.server", "-b", "127.0.0.1", "-d", sandbox.path, "\(port)"]
            )
            try await server.waitFor("Serving")
            for format in ["json", "dingtalk", "feishu", "wecom"] {
                try? await webhook(
                    "format: \(format)",
                    url: "http://127.0.0.1:\(closed)/\(format)",
                    proxy: Secret("http://127.0.0.1:\(port)")
                ).post([group()], more: 0)
            }
            try await server.waitFor("/wecom")
            #expect(server.output.ranges(of: "POST http").count == 1)
        }
    }

    /// The expected signatures come from Python's `hmac`.
    @Test func dingTalkAndFeishuMessagesAreSigned() throws {
        let date = Date(timeIntervalSince1970: 1_700_000_000)
        let dingTalk = try webhook("format: dingtalk, secret: { value: SEC1 }").message([group()], more: 0, at: date)
        #expect(
            dingTalk.url.query == "key=1&timestamp=1700000000000&sign=ukR4%2BWoOOBTGaOauYqugxVrMSFyr92q4hPxJxuOkiio%3D"
        )
        let feishu = try webhook("format: feishu, secret: { value: SEC1 }").message([group()], more: 0, at: date)
        let proof = #"{"timestamp":"1700000000","sign":"s3Va4ru9IQUY6HTJcYx7OEVyXl0V0S/y32v4ZbfOHCI=","#
        #expect(String(utf8: feishu.body).hasPrefix(proof))
    }

    @Test func combiningMarksInAWebhooksReplyDoNotHideItsErrcode() throws {
        let reply = #"{"a\#(hostileMarks)":1,"errcode":93000}"#
        #expect(try webhook("format: wecom").failure(status: 200, body: Array(reply.utf8)) == "errcode 93000")
    }

    @Test(arguments: [("feishu", "code"), ("json", "code"), ("dingtalk", "errcode")])
    func errorUnderStatus200IsAFailure(format: String, field: String) throws {
        let webhook = try webhook("format: \(format)")
        #expect(webhook.failure(status: 200, body: Array(#"{"\#(field)":19021}"#.utf8)) == "errcode 19021")
        #expect(webhook.failure(status: 200, body: Array(#"{"\#(field)":0}"#.utf8)) == nil)
    }
}
