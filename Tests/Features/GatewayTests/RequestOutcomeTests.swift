import Localization
import Testing
import WeChatSimulator

@testable import Alarms
@testable import CallLog
@testable import KeeperServer
@testable import ServerFixtures

@Suite struct RequestOutcomeTests {
    private static let dropIn = "/cgi-bin/token?grant_type=client_credential&appid=wx1&secret="
    private static let login = "/sns/jscode2session?appid=wx1&secret=web-key&js_code=x&grant_type=authorization_code"
    private static let clients =
        TestConfiguration.gatewayClients + TestConfiguration.client("web", "can: [login], apps: all")
    private static let shop = RequestOutcome.Program.client(id: "shop")

    @Test(arguments: [
        (http("GET /token?appid=wxK", key: "shop-key"), shop, "app-not-allowed"),
        (http("DELETE /token", key: "shop-key"), shop, "wrong-method"),
        (http("GET /events", key: "shop-key"), shop, "permission-missing"),
        (http("GET /api\(dropIn)shop-key"), shop, "wrong-base-url"),
        (http("GET /cgi-bin/menu/get?access_token=bot-key"), .client(id: "bot"), "gateway.path"),
        (http("GET \(dropIn)far-key"), .lockedOut(client: "far", address: "127.0.0.1"), "address-not-allowed"),
        (http("GET /token", key: "guess"), .unknown(address: "127.0.0.1", credential: nil), "key-unknown"),
        ("nonsense\r\n\r\n", .unknown(address: "127.0.0.1", credential: nil), "malformed-request"),
    ])
    func `a rejection counts against its program`(
        request: String,
        program: RequestOutcome.Program,
        code: String
    ) async throws {
        try await TestServer.with(TestConfiguration.standard + Self.clients) { node in
            _ = try await node.send(request)

            let rows = node.fake.outcomes.table.rows
            #expect(Set(rows.keys.map(\.program)) == [program])
            #expect(Set(rows.values.map(\.cause?.code)) == [code])
        }
    }

    @Test func `each ticket type is judged separately`() async throws {
        try await TestServer.with { node in
            _ = try await node.get("/ticket?appid=wx1&type=agent_config", key: "shop-key")

            #expect(node.fake.outcomes.table.rows.keys.contains { $0.resource == "agent_config" })
        }
    }

    @Test(arguments: [
        (["X-Forwarded-For: 10.0.0.7"], true),
        (["X-Forwarded-For: 10.0.0.7, 10.0.0.2"], true),
        (["X-Forwarded-For: 203.0.113.7"], false),
        (["X-Forwarded-For: 203.0.113.7, 10.0.0.2"], false),
        (["X-Forwarded-For: 10.0.0.2", "Forwarded: for=unknown"], false),
    ])
    func `a wrong secret can reach the webhook only from a private address`(
        headers: [String],
        canReach: Bool
    ) async throws {
        try await TestServer.with { node in
            _ = try await node.get(Self.dropIn + TestConfiguration.appSecret, headers: headers)

            #expect(node.fake.outcomes.table.rows.keys.contains { $0.isConclusive } == canReach)
        }
    }

    @Test func `a key that is sent as a parameter's name is not quoted`() async throws {
        try await TestServer.with { node in
            _ = try await node.get("/token?wxk_0123456789abcdef0123456789ab", key: "shop-key")

            let cause = try #require(node.fake.outcomes.table.rows.values.first?.cause)
            #expect(!cause.text(in: .english).contains("wxk_"))
        }
    }

    @Test func `a locked-out key that is sent from many addresses cannot hide a failing client`() async throws {
        try await TestServer.with(TestConfiguration.standard + Self.clients) { node in
            for host in 1...OutcomeTable.maxRowsPerPool {
                _ = try await node.get(Self.dropIn + "far-key", headers: ["X-Forwarded-For: 2001:db8::\(host)"])
            }
            _ = try await node.get("/events", key: "shop-key")

            #expect(node.fake.outcomes.table.rows.keys.contains { $0.program == Self.shop && $0.isConclusive })
        }
    }

    @Test func `scans, health checks and a user's bad code are not failures of a program`() async throws {
        try await TestServer.withSimulator(clients: Self.clients) { node, _ in
            for target in ["/.env", "/readyz", "/status", "/callback/wx1", Self.login] {
                _ = try await node.get(target)
            }

            #expect(node.fake.outcomes.table.rows.keys.map(\.countsUserErrors) == [true])
            let metrics = try await node.get("/metrics", key: "watcher-key").body
            #expect(metrics.contains(#"wxkeeper_requests_total{client="web",kind="login",outcome="served"} 1"#))
        }
    }

    @Test func `a login after the AppSecret was reset fails with the advice to set it`() async throws {
        try await TestServer.withSimulator(clients: Self.clients) { node, wechat in
            wechat.put(SimulatedApp(id: "wx1", secret: "reset"))
            _ = try await node.get(Self.login)

            let logins = OutcomeSeries(program: .client(id: "web"), kind: .login, app: "wx1")
            let advice = node.fake.outcomes.table.rows[logins]?.cause?.advice()
            #expect(advice?.contains("`wxkeeper app set-secret wx1`") == true)
        }
    }

    @Test(arguments: [(200, "web filter"), (502, "WeChat itself")])
    func `a call that gets a web page fails with advice that fits its status`(status: Int, words: String) async throws {
        try await TestServer.withSimulator(clients: Self.clients) { node, wechat in
            wechat.arm(SimulatedFault(.status(status), endpoint: .message))
            _ = try await node.send(http("POST /cgi-bin/message/custom/send?access_token=bot-key"))

            let calls = OutcomeSeries(program: .client(id: "bot"), kind: .call, app: "wx1")
            #expect(node.fake.outcomes.table.rows[calls]?.cause?.advice()?.contains(words) == true)
            #expect(node.server.callLog.traffic.recorder.take().failed.count == 1)
        }
    }

    @Test func `failing keyless calls cannot flush the call log`() async throws {
        try await TestServer.withSimulator(clients: Self.clients) { node, _ in
            for _ in 1...110 {
                _ = try await node.get("/sns/userinfo?access_token=guess")
            }

            #expect(node.server.callLog.traffic.recorder.take().failed.count == 100)
        }
    }
}
