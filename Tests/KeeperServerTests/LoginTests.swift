import Basics
import KeeperConfiguration
import KeeperCore
import KeeperNode
import TestSupport
import Testing
import WeChatSimulator

@testable import KeeperServer

@Suite struct LoginTests {
    private static let clients =
        TestServer.client("web", "apps: [wx1], can: [login]") + TestServer.client("wide", "apps: all, can: [login]")
        + TestServer.client("far", "apps: [wx1], can: [login], from: [10.0.0.0/8]")
        + TestServer.client("bot", "apps: [wx1], can: [call, login]")
        + TestServer.client("slow", "apps: [wx1], can: [login], limits: { calls: 1/s }")

    private func login(_ code: String, appid: String = "wx1", secret: String = "web-key") -> String {
        "/sns/jscode2session?appid=\(appid)&secret=\(secret)&grant_type=authorization_code&js_code=\(code)"
    }

    @Test func `a key logs a user in although the node has no token`() async throws {
        try await TestServer.withWeChat(Self.clients) { node, wechat throws in
            node.provider.change("wx1") { $0.credential = nil }
            let code = wechat.issueCode(for: "wx1", openid: "alice")
            #expect(try await node.get(login(code))["openid"] == "alice")
            #expect(try await node.get(login(code)).errcode == 40163)
            #expect(node.provider.with { $0.requests.isEmpty })
        }
    }

    @Test func `a web user logs in, is looked up, and has the token renewed`() async throws {
        try await TestServer.withWeChat(Self.clients) { node, wechat in
            let code = wechat.issueCode(for: "wx1", openid: "bob")
            let form = "appid=wx1&secret=web-key&grant_type=authorization_code&code=\(code)"
            let granted = try await node.post("//sns/oauth2/access_token", form)
            let user = "access_token=\(try #require(granted["access_token"]))&openid=bob"
            let renewal = "appid=wx1&grant_type=refresh_token&refresh_token=\(granted["refresh_token"] ?? "")"
            #expect(try await node.get("/sns/userinfo?\(user)")["nickname"] == "微信用户")
            #expect(try await node.get("/sns/auth?\(user)").errcode == 0)
            #expect(try await node.get("/sns/oauth2/refresh_token?\(renewal)")["openid"] == "bob")
        }
    }

    @Test func `the AppSecret logs in only where drop-in allows it`() async throws {
        try await TestServer.withWeChat(Self.clients) { node, wechat throws in
            let secret = TestServer.appSecret
            #expect(
                try await node.get(login(wechat.issueCode(for: "wxK"), appid: "wxK", secret: secret)).errcode == nil
            )
            #expect(try await node.get(login(wechat.issueCode(for: "wx1"), secret: secret)).errcode == 40125)
        }
    }

    @Test func `a login that is not allowed says why, and never reaches WeChat`() async throws {
        let cases: [(target: String, errcode: Int, advice: String)] = [
            (login("c", secret: "guess"), 40125, "client key"),
            (login("c", appid: "none", secret: "guess"), 40125, "client key"),
            (login("c", secret: "shop-key"), 48001, "lacks the login permission"),
            (login("c", appid: "wxK"), 48001, #""apps" list"#),
            (login("c", appid: "none", secret: "wide-key"), 48001, "add the app"),
            (login("c", appid: "hr", secret: "wide-key"), 48001, "WeCom"),
            (login("c", secret: "far-key"), 48001, #""from" list"#),
            (login("c", secret: ""), 41004, "secret"),
            (login("c", appid: ""), 41002, "appid"),
            (login("c&appid=wxK"), 48001, "repeats"),
            (login("c&App%5FID=wxK"), 48001, "repeats"),
            (login("c&js_code=d"), 48001, "repeats"),
            (login("c").replacing("/sns/", with: "/SNS/"), 48001, "never passed on"),
            (login("c").replacing("session?", with: "session/../x?"), 48001, "never passed on"),
            (login("c").replacing("/sns/", with: "/sns/component/"), 48001, "never passed on"),
        ]
        try await TestServer.withWeChat(Self.clients) { node, wechat in
            for (target, errcode, advice) in cases {
                let reply = try await node.get(target)
                #expect([reply.status, reply.errcode] == [200, errcode], "\(target)")
                #expect(reply.errmsg.contains(advice), "\(target)")
            }
            _ = try await node.send(http("HEAD \(login("c"))"))
            #expect(wechat.calls.isEmpty)
        }
    }

    @Test func `a key for one app cannot tell which other apps exist`() async throws {
        let stable = #"{"grant_type":"client_credential","appid":"APP","secret":"bot-key"}"#
        let requests = [
            http("GET \(login("c", appid: "APP"))"),
            http("GET /sns/oauth2/access_token?appid=APP&secret=web-key&code=c"),
            http("GET /cgi-bin/token?grant_type=client_credential&appid=APP&secret=shop-key"),
            http("GET /token?grant_type=client_credential&appid=APP&secret=bot-key"),
            http("POST /cgi-bin/stable_token", body: stable),
            http("GET /cgi-bin/gettoken?corpid=APP&corpsecret=shop-key"),
            http("GET /cgi-bin/ticket/getticket?type=jsapi&access_token=bot-key&from_appid=APP"),
            http("GET /cgi-bin/echo?access_token=bot-key&from_appid=APP"),
        ]
        try await TestServer.withWeChat(Self.clients) { node, _ in
            for request in requests {
                var answers: Set<String> = []
                for name in ["wxK", "crm", "ww1", "zzz"] {
                    answers.insert(try await node.send(request.replacing("APP", with: name)).body)
                }
                #expect(answers.count == 1, "\(request)")
            }
        }
    }

    @Test(arguments: [SimulatedFault.Kind.resetAfter, .truncated, .error(40001), .error(-1), .status(503)])
    func `a code is sent once, whatever becomes of it on a kept connection`(fault: SimulatedFault.Kind) async throws {
        try await TestServer.withWeChat(Self.clients) { node, wechat in
            _ = try await node.get(login(wechat.issueCode(for: "wx1")))
            wechat.arm(SimulatedFault(fault, times: 1))
            let code = wechat.issueCode(for: "wx1")
            let reply = try await node.get(login(code))
            #expect(wechat.arrivals(of: code) == 1)
            #expect((reply.status == 504) == [.resetAfter, .truncated].contains(fault))
            #expect(node.provider.with { $0.requests.isEmpty })
        }
    }

    @Test func `a login that was not sent gets -1, and one over the limit 45011`() async throws {
        let yaml = TestServer.yaml + Self.clients + "wechat: { base-url: 'http://127.0.0.1:1' }"
        try await TestServer.with(yaml) { node in
            let reply = try await node.get(login("c"))
            #expect([reply.status, reply.errcode] == [200, -1])
            try await eventually("the limit") { try await node.get(login("c", secret: "slow-key")).errcode == 45011 }
            #expect(!node.log.lines.joined().contains(TestServer.appSecret))
        }
    }

    @Test func `a login reaches WeChat with the AppSecret, and with nothing of ours`() async throws {
        try await TestServer.withEcho(Self.clients, answering: { _ in "HTTP/1.1 200 OK\r\n\r\n{}" }) { node, targets in
            _ = try await node.get(login("a%22b;c", secret: "bot-key") + "&access_token=x&debug=1&key=bot-key&lang=en")
            let query =
                "appid=wx1&secret=\(TestServer.appSecret)&grant_type=authorization_code&js_code=a%22b%3Bc&lang=en"
            #expect(targets() == ["/sns/jscode2session?\(query)"])
        }
    }

    @Test(arguments: [
        "HTTP/1.1 200 OK\r\nX-Uri: URL\r\nContent-Type: text/plain; URL\r\n\r\n{\"errcode\":40066,\"errmsg\":\"URL\"}",
        "HTTP/1.1 200 OK\r\n\r\n{\"errcode\":40164,\"errmsg\":\"UPPER\"}",
        "HTTP/1.1 200 OK\r\n\r\n{\"errcode\":40125,\"errmsg\":\"MIDDLE\"}",
        "HTTP/1.1 404 URL\r\n\r\n<p>URL</p>", "HTTP/1.1 302 Found\r\nLocation: https://portal/?from=URL\r\n\r\n",
        "HTTP/1.1 200 OK\r\n\r\n{\"a\":\"PADDING URL\"}", "URL\r\n\r\n",
    ])
    func `whoever quotes our URL shows the AppSecret to no caller and no log`(template: String) async throws {
        let middle = String(TestServer.appSecret.dropFirst(5).prefix(12))
        let answer: @Sendable (String) -> String = { target in
            template.replacing("URL", with: target).replacing("UPPER", with: target.uppercased())
                .replacing("MIDDLE", with: middle).replacing("PADDING", with: String(repeating: " ", count: 200_000))
        }
        try await TestServer.withEcho(Self.clients, answering: answer) { node, targets in
            let reply = try await node.get(login("c"))
            let shown = (reply.head + [reply.body] + node.log.lines).joined()
            #expect(targets().count == 1)
            #expect(!shown.lowercased().contains(middle))
            #expect(reply.errcode != -1)
        }
    }

    @Test(arguments: ["%", "\\u00"]) func `an escaped echo of the AppSecret is not passed on`(
        escape: String
    ) async throws {
        let echo = TestServer.appSecret.utf8.map { escape + [$0].hex }.joined()
        let answer = "HTTP/1.1 200 OK\r\n\r\n{\"errcode\":40066,\"errmsg\":\"\(echo)\"}"
        try await TestServer.withEcho(Self.clients, answering: { _ in answer }) { node, _ in
            let reply = try await node.get(login("c"))
            #expect(!reply.body.contains(echo))
            #expect(reply.head.first?.hasSuffix("502 Bad Gateway") == true)
        }
    }

    @Test func `a login ends only the address alarm that a login raised`() async throws {
        try await TestServer.withWeChat(Self.clients) { node, wechat in
            var isRaised: Bool { node.provider.with { !$0.addressRefusals.isEmpty } }
            wechat.arm(SimulatedFault(.error(40164), times: 1))
            _ = try await node.get(login("c"))
            #expect(isRaised)
            _ = try await node.get(login(wechat.issueCode(for: "wx1")))
            #expect(!isRaised)

            wechat.arm(SimulatedFault(.error(40164), times: 1))
            _ = try await node.post("/cgi-bin/message/send?access_token=bot-key", "{}")
            _ = try await node.get(login(wechat.issueCode(for: "wx1")))
            #expect(isRaised)
        }
    }
}
