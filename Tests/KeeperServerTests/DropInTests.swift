import KeeperCore
import KeeperNode
import Testing

@Suite struct DropInTests {
    private static let form = "grant_type=client_credential&appid=wx1&secret=shop-key"
    private static let stable = "POST /cgi-bin/stable_token"

    private static func json(_ more: String = "", secret: String = "shop-key") -> String {
        #"{"grant_type":"client_credential","appid":"wx1","secret":"\#(secret)"\#(more)}"#
    }

    /// The headers that each SDK's HTTP library sends.
    private static let libraries: [String: [String]] = [
        "WxJava, Apache": [
            "Connection: Keep-Alive", "User-Agent: Apache-HttpClient/4.5.13", "Accept-Encoding: gzip,deflate",
        ],
        "WxJava, OkHttp": [
            "Content-Type: application/json; charset=utf-8", "Connection: Keep-Alive", "Accept-Encoding: gzip",
        ],
        "WxJava, Jodd": ["Connection: Close", "User-Agent: Jodd HTTP"],
        "Java's HttpClient": ["Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAEAAEAA"],
        "EasyWeChat, SKIT": ["Content-Type: application/json", "Accept: */*", "Accept-Encoding: gzip"],
        "silenceper, PowerWeChat, chanxuehong, go-workwx": ["User-Agent: Go-http-client/1.1", "Accept-Encoding: gzip"],
        "wechatpy, WeRoBot, co-wechat-api": [
            "Accept-Encoding: gzip, deflate", "Accept: */*", "Connection: keep-alive",
        ],
        "wechaty": ["accept: application/json", "Connection: close"],
        "Senparc": ["Expect: 100-continue", "Accept: text/html, */*; q=0.8", "Timeout: 10000", "KeepAlive: true"],
    ]

    /// What SDKs and hand-written programs ask, with the exact answer: Go and C# refuse `"3600"` and `3600.0`.
    private static let questions: [(line: String, body: String?, answer: String)] = {
        let token = #"{"access_token":"token-wx1","expires_in":3600}"#
        func ok(_ name: String, _ id: String) -> String {
            #"{"errcode":0,"errmsg":"ok","\#(name)":"token-\#(id)","expires_in":3600}"#
        }
        let multipart =
            "--b\r\nContent-Disposition: form-data; name=\"appid\"\r\n\r\nwx1\r\n--b\nContent-Type: text/plain\n"
            + "content-disposition: form-data; filename=\"x\"; name=secret\n\nshop-key\n--b--\n"
        return [
            ("GET /cgi-bin/token?\(form)", nil, token), ("GET /token?\(form)", nil, token),
            ("GET //cgi-bin/token?appid=wx1&grant_type=client_credential&neededText=&secret=shop-key", nil, token),
            ("POST /cgi-bin/token?\(form)", "appid=other", token), ("POST /cgi-bin/token", form + "\r\n", token),
            ("POST /cgi-bin/token/", json(), token),
            ("POST /cgi-bin/token?grant_type=client_credential", multipart, token),
            (stable, json(#","force_refresh":false"#), token),
            (stable, "\u{FEFF} " + json(#","force_refresh":"False""#), token),
            (stable, json(#","force_refresh":0"#), token),
            (stable, json(#","force_update":true,"force_refresh":null"#), token),
            ("GET /cgi-bin/gettoken?corpid=ww1&corpsecret=corp-key", nil, ok("access_token", "hr")),
            ("GET /cgi-bin/ticket/getticket?type=jsapi&access_token=token-wx1", nil, ok("ticket", "wx1#jsapi")),
            ("POST /cgi-bin/ticket/getticket", "access_token=token-wx1&type=wx_card", ok("ticket", "wx1#wx_card")),
            ("GET /cgi-bin/get_jsapi_ticket?access_token=token-hr", nil, ok("ticket", "hr#jsapi")),
            ("GET /cgi-bin/ticket/get?access_token=token-hr&type=agent_config", nil, ok("ticket", "hr#agent_config")),
        ]
    }()

    @Test(arguments: libraries.keys.sorted()) func sdksGetWhatTheyParse(library: String) async throws {
        try await TestServer.with { s in
            for (line, body, answer) in Self.questions {
                let request = http(line, Self.libraries[library] ?? [], body: body)
                let reply = try await s.send(request)
                #expect(reply.body == answer, "\(line)")
                #expect(reply.header("Content-Type")?.hasPrefix("application/json") == true)
                let refused = try await s.send(
                    request.replacing("-key", with: "-kez").replacing("token-", with: "other-")
                )
                #expect([refused.status, refused.errcode] == [200, answer.contains("errcode") ? 40_001 : 40_125])
            }
            #expect(s.provider.with { $0.requests.isEmpty })
        }
    }

    @Test func mistakesGetWeChatsErrcodes() async throws {
        let (get, stable) = ("GET /cgi-bin/token?grant_type=client_credential", Self.stable)
        let cases: [(line: String, body: String?, errcode: Int?)] = [
            (get, nil, 41_002), ("\(get)&appid=wx1", nil, 41_004), ("GET /cgi-bin/token?appid=wx1", nil, 40_002),
            ("\(get)&appid=none&secret=shop-key", nil, 40_125), ("\(get)&appid=none&secret=guess", nil, 40_125),
            ("\(get)&appid=wxK&secret=shop-key", nil, 40_125), ("\(get)&appid=wx1&secret=watcher-key", nil, 40_125),
            ("\(get)&appid=wx1&secret=\(TestServer.appSecret)", nil, 40_125),
            ("\(get)&appid=wxK&secret=\(TestServer.appSecret)", nil, nil),
            ("\(get)&appid=wx%E2%84%AA&secret=admin-key", nil, 40_013),
            ("GET /cgi-bin/gettoken?corpid=ww1&corpsecret=admin-key", nil, 40_001),
            ("GET /cgi-bin/ticket/getticket", nil, 41_001),
            ("GET /cgi-bin/ticket/getticket?access_token=token-wx1", nil, 40_097),
            ("PUT /cgi-bin/token", "", 43_001), ("GET /cgi-bin/stable_token", nil, 43_002), (stable, "", 44_002),
            (stable, Self.form, 47_001), (stable, Self.json(#","force_refresh":"maybe""#), 47_001),
            (stable, String(repeating: "[", count: 513), 47_001),
            (stable, String(repeating: "\0[", count: 513), 47_001),
            (stable, String(repeating: #"{"a":"#, count: 513), 47_001),
            (stable, String(repeating: " ", count: 20_000), 47_001),
            (stable, #"{"appid":1e400,"x":[{}],"secret":9223372036854775808,"grant_type":true}"#, 40_002),
            (stable, #"{"appid":"\ud800"}"#, 47_001), ("POST /cgi-bin/token", "&=&type&a=%E5%95%ZZ%", 41_002),
            ("POST /cgi-bin/token", "--\r\n--\r\nContent-Disposition: form-data; name=\r\n\r\n", 41_002),
        ]
        try await TestServer.with { s in
            for (line, body, errcode) in cases {
                let reply = try await s.send(http(line, body: body))
                #expect([reply.status, reply.errcode] == [200, errcode], "\(line)")
            }
        }
    }

    @Test func anOldTicketClaimsHalfAnHourButATokenItsTrueLife() async throws {
        try await TestServer.with { s throws in
            s.provider.with { $0.now = .seconds(3700 - 489) }
            let tickets = [
                "ticket/getticket?type=jsapi&access_token=token-wx1", "get_jsapi_ticket?access_token=token-hr",
                "ticket/get?type=agent_config&access_token=token-hr",
            ]
            for target in tickets { #expect(try await s.get("/cgi-bin/" + target)["expires_in"] == "1800") }
            #expect(try await s.get("/cgi-bin/token?\(Self.form)")["expires_in"] == "489")
            #expect(try await s.get("/ticket?type=jsapi", key: "shop-key")["expires_in"] == "489")
        }
    }

    @Test func forceRefreshIsAReportAndNeedsTheRight() async throws {
        try await TestServer.with(TestServer.yaml + TestServer.client("reader", "apps: all, can: [read]")) { s throws in
            func force(_ key: String) async throws -> Reply {
                try await s.send(http(Self.stable, body: Self.json(#","force_refresh":true"#, secret: key)))
            }
            #expect(try await force("reader-key").errcode == 48_001)
            #expect(try await force("shop-key")["access_token"] == "token-wx1-new")
            #expect(s.provider.with { $0.requests.map { $0.reason == .forced } } == [false])
            s.provider.with { $0.answer = .noLeader }
            #expect(try await force("shop-key").errcode == -1)
        }
    }
}
