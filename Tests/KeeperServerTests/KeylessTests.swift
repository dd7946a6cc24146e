import Basics
import KeeperNode
import TestSupport
import Testing
import WeChatSimulator

@testable import KeeperHTTP
@testable import KeeperServer
@testable import WeChatGateway

private let userInfo = "/sns/userinfo?access_token=of-a-user&openid=u"
private let robot = "/cgi-bin/webhook/send?key=of-a-robot"
private let hello = #"{"msgtype":"text","text":{"content":"hello"}}"#
private let both = TestServer.client("bot", "apps: [wx1], can: [call, login]")

@Suite struct KeylessTests {
    @Test func `a group robot gets its message and its file`() async throws {
        try await TestServer.withWeChat(both) { node, wechat throws in
            #expect(try await node.post(robot, hello).errcode == 0)
            #expect(wechat.messages == ["hello": 1])
            let file = String(repeating: "x", count: 400_000)
            #expect(try await node.post("/cgi-bin/webhook/upload_media?key=k&type=file", file)["bytes"] == "400000")
        }
    }

    @Test func `a user's refused token is neither reported nor counted as a real one`() async throws {
        try await TestServer.withWeChat(both) { node, wechat throws in
            for _ in 1...5 { #expect(try await node.get(userInfo).errcode == 40001) }
            #expect(wechat.calls.map(\.credential) == Array(repeating: "of-a-user", count: 5))
            #expect(node.provider.with { $0.requests.isEmpty })
        }
    }

    @Test func `each path needs an address of a client with its own right`() async throws {
        let clients =
            TestServer.client("web", "apps: [wx1], can: [login]")
            + TestServer.client("bot", "apps: [wx1], can: [call], from: [203.0.113.0/24]")
        let cases: [(address: String, user: Int, robot: Int)] = [
            ("127.0.0.2", 200, 307), ("10.1.2.3", 200, 307), ("172.31.0.1", 200, 307), ("192.168.0.1", 200, 307),
            ("fd00::1", 200, 307), ("203.0.113.9", 307, 200), ("172.32.0.1", 307, 307), ("2001:db8::1", 307, 307),
            ("unknown", 307, 307),
        ]
        try await TestServer.withWeChat(clients) { node, _ throws in
            for (address, userStatus, robotStatus) in cases {
                let headers = ["X-Forwarded-For: \(address)"]
                #expect(try await node.get(userInfo, headers: headers).status == userStatus, "\(address)")
                #expect(try await node.post(robot, hello, headers: headers).status == robotStatus, "\(address)")
            }
        }
    }

    @Test(arguments: [
        "X-Forwarded-For: 203.0.113.9, 10.0.0.7", "X-Forwarded-For: 10.0.0.8, 10.0.0.7", "X-Forwarded-For: ",
        "X-Real-IP: 203.0.113.9", "Forwarded: for=unknown\r\nX-Forwarded-For: 10.0.0.7", "Origin: https://evil.example",
    ])
    func `a proxy or a browser does not lend its private address`(header: String) async throws {
        try await TestServer.withWeChat(both) { node, wechat throws in
            #expect(try await node.get(userInfo, headers: [header]).status == 307)
            #expect(wechat.calls.isEmpty)
        }
    }

    @Test func `a trusted proxy may send Forwarded beside X-Forwarded-For`() async throws {
        try await TestServer.withWeChat(both) { node, _ throws in
            let headers = ["X-Forwarded-For: 10.0.0.7", "Forwarded: for=10.0.0.7;proto=https"]
            #expect(try await node.get(userInfo, headers: headers).status == 200)
        }
    }

    @Test(arguments: ["", ", from: [127.0.0.1]"])
    func `an untrusted peer with X-Forwarded-For is sent to WeChat, without our keys`(from: String) async throws {
        let client = TestServer.client("bot", "apps: [wx1], can: [call, login]\(from)")
        try await TestServer.with(TestServer.apps.replacing("127.0.0.1", with: "10.0.0.2") + client) { node throws in
            let headers = ["X-Forwarded-For: 127.0.0.1"]
            let user = try await node.get(userInfo + "&secret=bot-key", headers: headers)
            #expect(user.status == 307)
            #expect(user.header("Location") == "https://api.weixin.qq.com" + userInfo)
            #expect(user.errmsg.contains("node.trusted-proxies"))
            let message = try await node.post("/" + robot, hello, headers: headers)
            #expect(message.header("Location") == "https://qyapi.weixin.qq.com" + robot)
        }
    }

    @Test(arguments: [
        "/cgi-bin/webhook/../message/send", "/cgi-bin/webhook/%2e%2e/message/send", "/cgi-bin/webhooks/send",
        "/cgi-bin/webhook", "/sns/userinfo/x", "/sns/authx", "/sns/oauth2/component/refresh_token", "/cgi-bin/echo",
    ])
    func `no other path goes through without a key`(path: String) async throws {
        try await TestServer.withWeChat(both) { node, wechat throws in
            #expect(try await node.get(path + "?access_token=real").status != 307)
            #expect(try await node.get(path).status != 307)
            #expect(wechat.calls.isEmpty)
        }
    }

    @Test func `an address that floods is slowed down, and no other`() async throws {
        try await TestServer.withWeChat(both) { node, _ in
            // Use up the next hour, so that the test does not depend on the machine's speed.
            let flooder = try #require(IPAddress("10.0.0.1"))
            for _ in 1...200 { _ = node.server.gateway.keylessCalls.limiter.admits(flooder, at: .now + .seconds(3600)) }
            #expect(try await node.get(userInfo, headers: ["X-Forwarded-For: 10.0.0.1"]).errcode == 45011)
            #expect(try await node.get(userInfo, headers: ["X-Forwarded-For: 10.0.0.2"]).errcode == 40001)
        }
    }

    @Test func `calls that hang take no place from a client`() async throws {
        try await TestServer.withWeChat(both) { node, wechat in
            wechat.arm(SimulatedFault(.hang, endpoint: .userInfo))
            var crowd: [Wire] = []
            for index in 0..<64 {
                crowd.append(try await node.connect())
                crowd[index].write(http("GET \(userInfo)", ["X-Forwarded-For: 10.0.0.\(index % 2)"]))
            }
            try await eventually("the calls to arrive") { wechat.calls.count == 64 }
            #expect(try await node.get(userInfo).errcode == -1)
            let login = "/sns/jscode2session?appid=wx1&secret=bot-key&grant_type=authorization_code&js_code="
            #expect(try await node.get(login + wechat.issueCode(for: "wx1"))["openid"] == "user")
            extendLifetime(crowd)
        }
    }
}
