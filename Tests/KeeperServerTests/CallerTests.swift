import Basics
import FoundationEssentials
import KeeperNode
import TestSupport
import Testing

private let ok: @Sendable (String) -> String = { _ in "HTTP/1.1 200 OK\r\n\r\n{}" }
private let bot = TestServer.client("bot", "apps: [wx1], can: [call, login, observe]")

/// Who may send what through the gateway.
@Suite struct CallerTests {
    @Test(arguments: ["/cgi-bin/menu/get?access_token=bot-key&", "/sns/userinfo?", "/cgi-bin/webhook/send?"])
    func `no key, pass or debug flag reaches WeChat, under whatever name`(start: String) async throws {
        let long = "a-key-of-another-client"
        let expired = "  - { id: old, apps: all, key: { value: a+key/that=has.expired, until: 2020-01-01 } }\n"
        let clients = bot + expired + "  - { id: other, apps: all, key: { value: \(long) } }\n"
        try await TestServer.withEcho(clients, answering: ok) { node, targets in
            let granted = try await node.get("/cgi-bin/token?grant_type=client_credential&appid=wx1&secret=bot-key")
            let pass = try #require(granted["access_token"])
            let fields = [
                "secret=bot-key", "x=%62ot-key%0A", "bot-key", "x=shop-key", "component_access_token=\(pass)",
                "x=a+key/that=has.expired", "x=1;secret=\(long)", "x=Bearer+\(long)", "x=%2Fa%3Ftoken%3D\(pass)",
                "x=wxk_" + Crypto.randomBytes(32).base64URL, "debug=1", "DEBUG=true", "d%65bug",
                "debug[0]=1", "x=Bearer%20a%2Bkey/that=has.expired", "x=%22bot-key%22", "x=%252Fa%253Fk%253D\(long)",
            ]
            for field in fields {
                _ = try await node.get(start + "a=1&\(field)&b=2")
                #expect(targets().last?.hasSuffix("a=1&b=2") == true, "\(field)")
            }
            #expect(targets().count == fields.count)
        }
    }

    @Test(arguments: ["/tcb/getqcloudtoken", "/tcb/getcodesecret", "/tcb/uploadfile", "/wxa/getsnticket"])
    func `a path that hands out a credential must be named in calls`(path: String) async throws {
        let clients =
            bot + TestServer.client("prefix", "apps: [wx1], can: [call], calls: [/tcb/, /wxa/get]")
            + TestServer.client("named", "apps: [wx1], can: [call], calls: [/, \(path)]")
        try await TestServer.withEcho(clients, answering: ok) { node, targets throws in
            for spelling in [path, path + "/", "/" + path, path.uppercased(), path + "/x"] {
                #expect(try await node.post(spelling, "{}", key: "bot-key").errcode == 48001)
                #expect(try await node.post(spelling, "{}", key: "prefix-key").errcode == 48001)
            }
            #expect(targets().isEmpty)
            #expect(try await node.get(path, key: "named-key").body == "{}")
            #expect(try await node.get("/tcb/databasequery", key: "named-key").body == "{}")
        }
    }

    @Test(arguments: ["/cgi-bin/media/get", "/cgi-bin/material/get_material"])
    func `a download that is not marked as a file raises no alarm`(path: String) async throws {
        let file = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\n{\"errcode\":40164,\"errmsg\":\"203.0.113.66\"}"
        try await TestServer.withEcho(bot, answering: { _ in file }) { node, _ throws in
            #expect(try await node.get(path, key: "bot-key").errcode == 40164)
            #expect(node.provider.with { $0.addressRefusals.isEmpty })
        }
    }

    @Test func `the password that a browser has kept never opens the gateway`() async throws {
        let login = "Authorization: Basic " + Data("bot:bot-key".utf8).base64EncodedString()
        try await TestServer.withEcho(bot, answering: ok) { node, targets in
            // A link with `rel=noreferrer` to a plain HTTP address has none of these marks.
            for marks in [[], ["Sec-Fetch-Site: none"], ["Referer: http://keeper/"], ["Sec-Fetch-Site: cross-site"]] {
                let reply = try await node.get("/cgi-bin/user/delete?userid=x", headers: [login] + marks)
                #expect(reply.errcode == 48001)
                #expect(reply.errmsg.contains("Bearer"))
            }
            #expect(targets().isEmpty)
        }
    }

    @Test func `a program that cannot open the page may use Basic, but no browser in its name`() async throws {
        let program = TestServer.client("bot", "apps: [wx1], can: [call]")
        let login = "Authorization: Basic " + Data("bot:bot-key".utf8).base64EncodedString()
        try await TestServer.withEcho(program, answering: ok) { node, _ throws in
            #expect(try await node.get("/cgi-bin/menu/get", headers: [login, "User-Agent: curl/8"]).body == "{}")
            for mark in ["User-Agent: Mozilla/5.0", "Sec-Fetch-Site: none", "Referer: http://keeper/", "Origin: null"] {
                #expect(try await node.get("/cgi-bin/menu/get", headers: [login, mark]).errcode == 48001)
            }
        }
    }

    @Test func `an address that keeps sending real tokens is told what to change`() async throws {
        try await TestServer.withEcho(bot, answering: ok) { node, _ in
            var replies: [Reply] = []
            for number in 1...5 { replies.append(try await node.get("/cgi-bin/menu/get?access_token=real\(number)")) }
            #expect(replies.map(\.errcode) == [40001, 40001, 40001, 48001, 48001])
            #expect(replies[3].errmsg.contains("token URL"))
            let other = try await node.get(
                "/cgi-bin/menu/get?access_token=real",
                headers: ["X-Forwarded-For: 10.0.0.2"]
            )
            #expect(other.errcode == 40001)
        }
    }

    @Test(arguments: ["/cgi-bin/menu/get", "/cgi-bin/ticket/getticket"])
    func `a pass that cannot be verified gets 42001, however often`(path: String) async throws {
        let forged = "wxp_" + (Crypto.randomBytes(16) + "wx1 bot 9999999999".utf8).hex
        try await TestServer.withEcho(bot, answering: ok) { node, _ throws in
            for pass in [forged, forged, forged, forged, "wxp_", "wxp_zz"] {
                #expect(try await node.get("\(path)?type=jsapi&access_token=\(pass)").errcode == 42001)
            }
        }
    }

    @Test(arguments: [
        ("/gettoken?corpid=ww1&corpsecret=corp-key", "/cgi-bin/gettoken"),
        ("/cgi-bin/cgi-bin/gettoken?corpid=ww1&corpsecret=corp-key", "/cgi-bin/gettoken"),
        ("/wechat/cgi-bin/token?appid=wx1&secret=shop-key", "/cgi-bin/token"),
        ("/cgi-bingettoken?corpid=ww1&corpsecret=corp-key", "/cgi-bin/gettoken"),
        ("/jscode2session?appid=wx1&secret=bot-key", "/sns/jscode2session"),
        ("/stable_token", "/cgi-bin/stable_token"),
        ("/ticket/getticket?access_token=bot-key", "/cgi-bin/ticket/getticket"),
        ("/cgi-bin/sns/jscode2session?appid=wx1&secret=bot-key", "/sns/jscode2session"),
        ("/webhook/send?key=k", "/cgi-bin/webhook/send"),
        ("/cgi-bin/cgi-bin/menu/get?access_token=bot-key", "/cgi-bin/"),
    ])
    func `a wrong base URL is named as such`(target: String, meant: String) async throws {
        try await TestServer.withEcho(bot, answering: ok) { node, _ in
            let reply = try await node.get(target)
            #expect(reply.errmsg.contains("base URL"))
            #expect(reply.errmsg.contains("asks for \(meant)"))
        }
    }
}
