import Basics
import KeeperMessages
import KeeperNode
import TestSupport
import Testing

@testable import KeeperCore
@testable import KeeperHTTP
@testable import KeeperServer

@Suite struct TokenTests {
    @Test(arguments: ["plain", #"q"uo\te"#]) func fastReadAndRouterAgree(token: String) async throws {
        try await TestServer.with { s in
            s.provider.setToken(token, of: "wx1")
            let fast = try await s.get("/token?appid=wx1", key: "shop-key", headers: ["traceparent: 00-1-2-01"])
            let routed = try await s.get("//token/?appid=wx%31", key: "shop-key")
            #expect(fast.body == #"{"appid":"wx1","access_token":\#(JSON.quoted(token)),"expires_in":3600}"#)
            #expect(routed.body == fast.body)
            #expect(Set(fast.head).symmetricDifference(routed.head).allSatisfy { $0.hasPrefix("Date: ") })
            #expect(
                ["X-Wxkeeper-Node", "X-Wxkeeper-Epoch", "Cache-Control"].map(fast.header) == ["a", "7", "no-store"]
            )
            #expect(s.server.tokens.readCount == 2)
        }
    }

    @Test func aConnectionSeesEveryChangeAtOnce() async throws {
        try await TestServer.with { s in
            let (wire, read) = (try await s.connect(), http("GET /token", key: "shop-key"))
            #expect(try await wire.ask(read)["access_token"] == "token-wx1")
            s.provider.setToken("next", of: "wx1")
            s.provider.with { $0.now = .seconds(700) }
            #expect(try await wire.ask(read).body.hasSuffix(#""next","expires_in":3000,"stale":true}"#))
            s.provider.with { $0.now = .seconds(3700) }
            #expect(try await wire.ask(read).status == 503)
        }
    }

    @Test func aMissingTokenComesWithItsReasonAndTheNextTry() async throws {
        try await TestServer.with { s in
            let cause = FetchFailure(refusedWith: WeChatError(.other, errcode: 40_125))
            s.provider.change("wx1") { ($0.credential, $0.lastFailure, $0.nextAttempt) = (nil, cause, .seconds(400)) }
            let own = try await s.get("/token", key: "shop-key")
            let dropIn = try await s.get("/cgi-bin/token?grant_type=client_credential&appid=wx1&secret=shop-key")
            #expect([own.status, dropIn.status] == [503, 200])
            for reply in [own, dropIn] {
                #expect(reply.errcode == 40_125 && reply.header("Retry-After") == "300")
                for part in [cause.message.text(), "5 min", "商城 (wx1)"] { #expect(reply.errmsg.contains(part)) }
            }
            #expect(
                try await s.get("/token", key: "shop-key", headers: ["Accept-Language: zh"]).errmsg.contains("5 分钟")
            )
        }
    }

    @Test func aReportReplacesOnlyTheCurrentToken() async throws {
        try await TestServer.with { s in
            for refreshed in ["true", "false"] {
                let reply = try await s.post("/token/refresh", #"{"access_token":"token-wx1"}"#, key: "shop-key")
                #expect([reply["access_token"], reply["refreshed"]] == ["token-wx1-new", refreshed])
            }
            #expect(s.log.lines.count { $0.contains("audit=true") && $0.contains("client=shop") } == 1)
            #expect(!s.log.lines.joined().contains("token-wx1"))

            let current = try #require(s.provider.snapshot.credentials[CredentialID(AppID("wx1"))]?.credential)
            s.provider.with {
                $0.answer = .token(.init(credential: current, time: .origin, isRefreshed: false, isStillValid: true))
            }
            #expect(
                try await s.post("/token/refresh", #"{"access_token":"x"}"#, key: "shop-key")["still_valid"] == "true"
            )
        }
    }

    @Test func aFailedRefreshSaysWhyAndWhenToRetry() async throws {
        let cases: [(RefreshAnswer, status: Int, errcode: Int, retry: String)] = [
            (.tooSoon(retryAfter: .milliseconds(41_200)), 429, 429, "42"),
            (
                .refused(FetchFailure(refusedWith: WeChatError(.other, errcode: 40_164)), retryAfter: .seconds(60)),
                502, 40_164, "60"
            ),
            (.unreachable(FetchFailure(.noAnswer(detail: nil)), retryAfter: .zero), 503, 503, "1"),
            (.noLeader, 503, 503, "1"), (.timedOut, 503, 503, "1"), (.unknownApp, 503, 503, "1"),
        ]
        try await TestServer.with { s in
            for (answer, status, errcode, retry) in cases {
                s.provider.with { $0.answer = answer }
                let reply = try await s.post("/token/refresh", #"{"access_token":"x"}"#, key: "shop-key")
                #expect([reply.status, reply.errcode] == [status, errcode])
                #expect(reply.header("Retry-After") == retry)
            }
        }
    }

    @Test func mistakesAreNamed() async throws {
        let cases: [(line: String, body: String?, status: Int, text: String)] = [
            ("GET /token?appId=wxK", nil, 400, #"did you mean "appid""#),
            ("GET /token?appid=wx1&appid=wxK", nil, 400, "appid must appear exactly once"),
            ("GET /tokens", nil, 404, "did you mean /token"),
            ("GET /token/refresh", nil, 405, "use POST"),
            ("GET /ticket?type=js", nil, 400, "jsapi, wx_card"),
            ("GET /ticket?type=agent_config", nil, 404, "tickets"),
            ("GET /jssdk/config?url=https://shop.example/p?next=a%2Fb", nil, 400, "URL-encode"),
            ("GET /jssdk/config?url=https://shop.example/p?id=1&from=timeline", nil, 400, "URL-encode"),
            ("GET /jssdk/config?url=https://shop.example/p?id=1&type=jsapi", nil, 400, "URL-encode"),
            ("GET /jssdk/config?url=https://shop.example/p?flag&type=jsapi", nil, 400, "URL-encode"),
            ("GET /jssdk/config?url=https://shop.example/p?next=a%3Db", nil, 400, "URL-encode"),
            ("GET /jssdk/config?url=https://shop.example/%E9%A1%B5", nil, 400, "URL-encode"),
            ("POST /token/refresh", #"{"accessToken":"x"}"#, 400, #"did you mean "access_token""#),
            ("POST /token/refresh", "{}", 400, "access_token is missing"),
            ("POST /token/refresh", "access_token=x", 400, "JSON"),
            ("POST /token/refresh", String(repeating: " ", count: 200_000), 413, "16384"),
        ]
        try await TestServer.with { s in
            for (line, body, status, text) in cases {
                let reply = try await s.send(http(line, key: "shop-key", body: body))
                #expect(reply.status == status && reply.errmsg.contains(text), "\(line): \(reply.body)")
            }
        }
    }

    @Test func ticketsAreServedAndSignedWith() async throws {
        try await TestServer.with { s in
            let ticket = try await s.get("/ticket?type=jsapi", key: "shop-key")
            #expect(ticket.body == #"{"appid":"wx1","ticket":"token-wx1#jsapi","expires_in":3600}"#)

            let url = "https://hr.example/页?a=1+2&b=%20"
            let page = try await s.get(
                "/jssdk/config?type=agent_config&url=\(url.percentEncoded())%23top",
                key: "corp-key"
            )
            let (nonce, time) = (try #require(page["nonceStr"]), try #require(page["timestamp"]))
            let signed = "jsapi_ticket=token-hr#agent_config&noncestr=\(nonce)&timestamp=\(time)&url=\(url)"
            #expect([page["appId"], page["signature"]] == ["ww1", Crypto.sha1(signed.utf8).hex])

            let card = try await s.get("/card/signature?card_id=zz&code=0", key: "shop-key")
            let values = ["zz", "0", "token-wx1#wx_card", card["nonce_str"], card["timestamp"]].compactMap(\.self)
            #expect(card["signature"] == Crypto.sha1(values.sorted().joined().utf8).hex)
        }
    }

    /// The first five are what aiohttp makes of the page.
    @Test(arguments: [
        ("url=https://shop.example/a?b%3D1", "/a?b=1"),
        ("url=https://shop.example/a?b%3D1%26c%3D/d&type=jsapi", "/a?b=1&c=/d"),
        ("type=jsapi&url=https://shop.example/%25E9%25A1%25B5", "/%E9%A1%B5"),
        ("url=https://shop.example/%E9%A1%B5?next%3Da%252Fb", "/页?next=a%2Fb"),
        ("url=https://shop.example/a%23/route", "/a"),
        ("url=https%3A//shop.example/a%3Fb%3D1&type=jsapi", "/a?b=1"),
        ("url=https://shop.example/a?b=1", "/a?b=1"),
        ("url=https://shop.example/a?off=50%", "/a?off=50%"),
    ])
    func aPageIsSignedHoweverMuchOfItIsEncoded(query: String, path: String) async throws {
        try await TestServer.with { s in
            let reply = try await s.get("/jssdk/config?\(query)", key: "shop-key")
            let nonce = try #require(reply["nonceStr"], "\(reply.body)")
            let time = try #require(reply["timestamp"])
            let signed =
                "jsapi_ticket=token-wx1#jsapi&noncestr=\(nonce)&timestamp=\(time)&url=https://shop.example\(path)"
            #expect(reply["signature"] == Crypto.sha1(signed.utf8).hex)
        }
    }

    @Test func noSignatureIsGoodForAForeignPage() async throws {
        let cases = [
            "https://SHOP.example/p?id=1&url=%2Fcart": 200, "https://evil.example/shop.example": 403,
            "https://shop.example/?&timestamp=1&url=https://evil.example/": 403,
            "https://shop.example/&url=https://evil.example/": 403, "https://shop.example.evil.example/": 403,
            "https://shop.example@evil.example/": 400, #"https://evil.example\@shop.example/"#: 400,
            "https://shop.example\u{301}/": 400, "https://evil.example#\u{301}@shop.example/": 403, "shop.example": 400,
        ]
        try await TestServer.with { s throws in
            for (url, status) in cases {
                #expect(
                    try await s.get("/jssdk/config?url=\(url.percentEncoded())", key: "shop-key").status == status,
                    "\(url)"
                )
            }
        }
    }
}
