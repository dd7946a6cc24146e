import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct TicketTests {
    @Test func `QR logins and WeCom's invoices get their tickets`() async throws {
        try await withCluster {
            $0.nodes = 1
            $0.apps = [
                LabApp(stable, settings: "tickets: [sdk]"), LabApp(office, .wecom, settings: "tickets: [wx_card]"),
            ]
        } do: { cluster in
            let paths = [
                (stable, TicketType.sdk, "/cgi-bin/ticket/getticket?type=2"),
                (office, .card, "/cgi-bin/ticket/get?type=wx_card"),
            ]
            for (app, type, path) in paths {
                let target = "\(path)&access_token=\(try await cluster.token(of: app))"
                try await eventually("\(path) returns WeChat's ticket") {
                    let served = try await cluster.front.get(target)["ticket"]
                    return served != nil && served == cluster.wechat.ticket(of: app, type: type)
                }
            }
        }
    }

    @Test func `refreshing a ticket leaves the token alone`() async throws {
        try await withCluster {
            $0.apps = [LabApp(stable, settings: "tickets: [jsapi]")]
        } do: { cluster in
            try await cluster.waitUntilAllNodesShow(#""ticket":"#, at: "/ticket?type=jsapi")
            let token = cluster.wechat.token(of: stable)
            let fetches = cluster.wechat.calls.count { $0.endpoint == .ticket }

            let output = try await cluster.follower().http.run("refresh", stable, "--ticket", "jsapi").checked()
            let empty = try await cluster.front.run("refresh", stable, "--ticket", "")

            #expect(empty.errors.contains("ticket must be one of"))
            #expect(output.contains("the same ticket"))
            #expect(cluster.wechat.calls.count { $0.endpoint == .ticket } == fetches + 1)
            #expect(cluster.wechat.token(of: stable) == token)
        }
    }
}
