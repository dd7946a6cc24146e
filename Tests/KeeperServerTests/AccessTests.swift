import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import NIOCore
import TestSupport
import Testing

@testable import KeeperHTTP
@testable import KeeperServer

@Suite struct AccessTests {
    private func basic(_ pair: String) -> String { "Authorization: Basic " + Data(pair.utf8).base64EncodedString() }

    @Test func eachRequestOnAConnectionIsJudgedByItsOwnKey() async throws {
        let cases: [(target: String, key: String?, status: Int)] = [
            ("/token?appid=wx1", nil, 401), ("/token?appid=wx1", "shop-kez", 401),
            ("/token?appid=wx1", "corp-key", 403),
            ("/token?appid=wx1", "watcher-key", 403), ("/token?appid=wx1", "old-key", 401), ("/nothing", nil, 401),
            ("/token?appid=wxK", "shop-key", 403), ("/token?appid=none", "shop-key", 403), ("/token", "admin-key", 400),
            ("/token?appid=none", "admin-key", 404), ("/token?appid=wx1%23jsapi", "admin-key", 404),
            // Swift's == takes the Kelvin sign for a K.
            ("/token?appid=wx%E2%84%AA", "admin-key", 404), ("/token?appid=wxK", "admin-key", 200),
            ("/status", "shop-key", 403), ("//status", "admin-key", 404), ("/status/", "admin-key", 404),
            ("//", "admin-key", 404), ("/%CC%81token", "shop-key", 404), ("/x/../token", "shop-key", 404),
        ]
        let old = "  - { id: old, apps: all, key: { sha256: \(Crypto.sha256("old-key".utf8).hex), until: 2020-01-01 } }"
        try await TestServer.with(TestServer.yaml + old) { s in
            let wire = try await s.connect()
            for (target, key, status) in cases {
                #expect(try await wire.ask(http("GET /token?appid=wx1", key: "shop-key")).status == 200)
                #expect(try await wire.ask(http("GET \(target)", key: key)).status == status, "\(target)")
            }
            #expect(s.server.log.refusalCounts == [401: 4, 403: 5, 429: 0])
            #expect(s.log.lines.count { $0.contains("code=key-unknown") } == 1)
            #expect(!s.log.lines.joined().contains("shop-kez"))
        }
    }

    @Test func basicNeedsTheKeysOwnClient() async throws {
        try await TestServer.with { s in
            #expect(try await s.get("/token", headers: [basic("shop:shop-key")]).status == 200)
            let refused = try await s.get("/token", headers: [basic("admin:shop-key")])
            #expect(refused.status == 401 && refused.header("WWW-Authenticate") == #"Basic realm="wxkeeper""#)
        }
    }

    @Test func anotherSiteCannotUseTheBrowsersPassword() async throws {
        try await TestServer.with { s throws in
            let (login, body) = (basic("admin:admin-key"), #"{"appid":"wx1"}"#)
            for mark in [
                "Sec-Fetch-Site: same-site", "Origin: null", "Origin: http://évil", "Referer: http://evil/keeper",
            ] {
                #expect(try await s.get("/token?appid=wx1", headers: [login, mark]).status == 403)
                #expect(try await s.post("/operate/refresh", body, headers: [login, mark]).status == 403)
                #expect(try await s.get("/", headers: [login, mark]).status == 200)
            }
            #expect(
                try await s.post("/operate/refresh", body, headers: [login, "Content-Type: text/plain"]).status == 403
            )
            #expect(
                try await s.post("/operate/refresh", body, headers: [login, "Origin: http://keeper"]).status == 200
            )
        }
    }

    @Test(arguments: [true, false]) func fromBelievesOnlyTrustedProxies(isTrusted: Bool) async throws {
        let yaml = TestServer.apps + TestServer.client("near", "apps: [wx1], from: [10.1.0.0/16]")
        let cases = [
            ("10.1.2.3", true), ("10.1.2.3, 10.9.9.9", false), ("10.9.9.9, 10.1.2.3:4711, 127.0.0.1", true),
            ("10.1.2.3\r\nX-Forwarded-For: 10.9.9.9", false), ("10.1.2.3, unknown", false), ("", false),
        ]
        try await TestServer.with(isTrusted ? yaml : yaml.replacing("127.0.0.1", with: "10.0.0.2")) { s in
            let wire = try await s.connect()
            for (hops, isNear) in cases {
                for target in ["/token", "/cgi-bin/token?grant_type=client_credential&appid=wx1&secret=near-key"] {
                    let reply = try await wire.ask(http("GET \(target)", key: "near-key", ["X-Forwarded-For: \(hops)"]))
                    #expect((reply["access_token"] != nil) == (isNear && isTrusted), "\(hops)")
                }
            }
        }
    }

    @Test func limitsCountEveryWayToAToken() async throws {
        let login = "grant_type=client_credential&appid=wx1&secret=slow-key"
        let json = #"{"grant_type":"client_credential","appid":"wx1","secret":"slow-key"}"#
        let own = [
            "/token?appid=wx1", "//token?appid=wx1", "/ticket?appid=wx1&type=jsapi", "/card/signature?appid=wx1",
        ]
        let dropIn = ["/token?\(login)", "/cgi-bin/token?\(login)", "/cgi-bin/gettoken?corpid=ww1&corpsecret=slow-key"]
        try await TestServer.with(
            TestServer.apps + TestServer.client("slow", "apps: [wx1, hr], limits: { reads: 1/s }")
        ) { s in
            // Use up the next hour, so that the test does not depend on the machine's speed.
            _ = s.server.limiter.wait(
                for: try #require(s.server.directory.value.client(id: "slow")),
                .reads,
                at: .now + .seconds(3600)
            )
            for target in own { #expect(try await s.get(target, key: "slow-key").status == 429) }
            for target in dropIn { #expect(try await s.get(target).errcode == 45_011) }
            #expect(try await s.post("/cgi-bin/stable_token", json).errcode == 45_011)
            #expect(
                try await s.post("/token/refresh", #"{"appid":"wx1","access_token":"x"}"#, key: "slow-key").status
                    == 429
            )
        }
    }

    @Test func theLimiterAllowsABurstAndThenTheRate() {
        var client = Client(defaultKey: Secret("key"))
        client.limits.reads = 10
        let (limiter, start) = (RateLimiter(), ContinuousClock.now)
        func admitted(_ kind: RateLimiter.Kind, after seconds: Duration) -> Int {
            (0..<1000).count { _ in limiter.wait(for: client, kind, at: start + seconds) == nil }
        }
        #expect([.reads, .reports, .calls].map { admitted($0, after: .zero) } == [10, 400, 1000])
        #expect(limiter.wait(for: client, .reads, at: start) == .milliseconds(100))
        #expect([.milliseconds(300), .seconds(3600)].map { admitted(.reads, after: $0) } == [3, 10])
    }

    @Test func aReloadAppliesToOpenConnections() async throws {
        try await TestServer.with { s in
            let wire = try await s.connect()
            #expect(try await wire.ask(http("GET /token", key: "shop-key")).status == 200)
            try s.server.reload(Configuration(yaml: TestServer.apps + TestServer.client("new", "apps: [wx1]")))
            #expect(try await wire.ask(http("GET /token", key: "shop-key")).status == 401)
            #expect(try await wire.ask(http("GET /token", key: "new-key")).status == 200)
        }
    }
}
