import Basics
import Dispatch
import HTTPTypes
import HummingbirdCore
import KeeperMessages
import KeeperNode
import TestSupport
import Testing

@testable import KeeperConfiguration
@testable import KeeperCore
@testable import KeeperHTTP
@testable import KeeperServer

struct ObservationTests {
    @Test func healthNeedsNoKeyAndNamesNoApp() async throws {
        try await TestServer.with { server in
            server.fail("wx1", losingToken: true)
            for path in ["/livez", "/readyz", "/leader", "/health"] {
                let reply = try await server.get(path)
                #expect(reply.status == 200)
                #expect(!["wx1", "商城", "http"].contains { reply.body.contains($0) }, "\(reply.body)")
            }
            #expect(try await server.get("/health")["apps"] == #"{"ill":1,"total":4,"well":3}"#)
            for path in ["/", "/status", "/history", "/metrics"] {
                #expect(try await server.get(path).status == 401)
                #expect(try await server.get(path, key: "shop-key").status == 403)
            }
        }
    }

    @Test func aStuckNodeFailsEveryHealthCheck() async throws {
        try await TestServer.with { server throws in
            server.provider.with { $0.now = $0.now + Schedule.stuckAfter }
            for path in ["/livez", "/readyz", "/leader"] { #expect(try await server.get(path).status == 503) }
            #expect(try await server.status().concerns.first?.code == "not-ready.stuck")
        }
    }

    @Test func healthChecksAtTheSameMomentShareOneAnswer() async throws {
        try await TestServer.with { server throws in
            #expect(try await server.get("/readyz").status == 200)
            server.provider.with { $0.snapshot.node.isDraining = true }
            #expect(try await server.get("/readyz").status == 200)
            server.provider.with { $0.now = $0.now + .milliseconds(10) }
            #expect(try await server.get("/readyz")["reasons"] == #"["draining"]"#)
        }
    }

    @Test(arguments: [true, false])
    func concernsAreGroupedWithTheGravestFirst(isLeader: Bool) async throws {
        try await TestServer.with { server throws in
            if !isLeader { server.provider.with { $0.snapshot.node.holder?.incarnation += 1 } }
            #expect(try await server.status().level == .healthy)
            server.fail("wx1", losingToken: false)
            #expect(try await server.status().level == .attention)
            for app in ["hr", "hr#jsapi", "crm"] { server.fail(app, losingToken: true) }
            let status = try await server.status(language: "zh-CN")
            #expect(status.level == .bad && status.summary.contains("没有可用的 token"))
            #expect(status.concerns.map(\.code) == ["no-token", "failing"])
            #expect(status.concerns.map { $0.apps.map { $0.name ?? $0.appid } } == [["hr", "crm"], ["商城"]])
            #expect(status.concerns.allSatisfy { $0.errcode == 40_164 && $0.advice?.contains("白名单") == true })
        }
    }

    @Test func appsCanBeSearchedSortedAndPaged() async throws {
        try await TestServer.with { server throws in
            server.fail("crm", losingToken: false)
            let expected = [
                "search=WXk": ["wxK"], "search=\("城".percentEncoded())&limit=2": ["wx1", "wx1#jsapi"],
                "search=40164": ["crm"], "search=nothing": [], "limit=1": ["crm"],
                "search=hr&limit=2&page=9": ["hr#agent_config"],
            ]
            for (query, apps) in expected { #expect(try await server.status(query).apps.map(\.appid) == apps) }
            for query in ["limit=0", "limit=1001", "page=-1", "page=9223372036854775807", "sort=size"] {
                #expect(try await server.get("/status?\(query)", key: "watcher-key").status == 400)
            }
        }
    }

    @Test func answersStaySmallWhenTenThousandAppsFail() async throws {
        try await TestServer.with { server in
            let apps = (0..<10_000).map {
                CredentialState(spec: CredentialSpec(id: CredentialID(AppID("app\($0)")), tokenType: .stable))
            }
            server.provider.with { $0.snapshot = Snapshot(node: $0.snapshot.node, credentials: apps) }
            let status = try await server.status("limit=25")
            #expect(status.concerns.map { [$0.apps.count, $0.appCount] } == [[5, 10_000]])
            #expect(status.listing.pages == 400 && !status.ready)
            #expect(try await server.get("/metrics", key: "watcher-key").body.utf8.count < 64_000)
            for path in ["/", "/livez"] { #expect(try await server.get(path, key: "watcher-key").status == 200) }
        }
    }

    @Test func aFloodOfStatusRequestsIsRefusedAndDelaysNoRead() async throws {
        try await TestServer.with { server in
            let (started, start) = AsyncStream<Void>.makeStream()
            let gate = DispatchSemaphore(value: 0)
            let slot = try #require(server.server.renderQueue.slots.take(for: "blocker"))
            async let blocker = server.server.renderQueue.render(in: slot) {
                start.finish()
                _ = gate.wait(timeout: .now() + 60)
                return Response(status: .ok)
            }
            for await _ in started {}
            try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0...16 { group.addTask { try await server.get("/status", key: "watcher-key").status } }
                #expect(try await group.next() == 429)
                for path in ["/token", "/readyz"] { #expect(try await server.get(path, key: "shop-key").status == 200) }
                gate.signal()
                for try await status in group { #expect(status == 200) }
            }
            _ = await blocker
        }
    }

    @Test func historyIsTranslatedAndNamesApps() async throws {
        try await TestServer.with { server in
            var entry = HistoryEntry(.forcedRefresh(client: "admin"))
            entry.app = CredentialID(AppID("wx1"))
            server.provider.with { $0.history = .success(History(rotations: [entry])) }
            let body = try await server.get("/history", key: "watcher-key", headers: ["Accept-Language: zh"]).body
            #expect(body.contains(#""name":"商城""#) && body.contains(entry.event.message.text(in: .chinese)))
        }
    }

    @Test func metricsIncludeEverythingThatAlertsAndDashboardUse() async throws {
        try await TestServer.with { server in
            server.fail("wx1", losingToken: false)
            _ = try await server.get("/token", key: "shop-key")
            let metrics = try await server.get("/metrics", key: "watcher-key").body
            #expect(metrics.contains("\nwxkeeper_reads_total 1\n"))
            #expect(metrics.contains(#"wxkeeper_credential_errcode{app="wx1",line="stable",name="商城"} 40164"#))
            for file in ["prometheus/alerts.yml", "grafana/wxkeeper.json"] {
                for match in try readFile("\(repositoryPath)/deploy/\(file)").matches(of: /wxkeeper_[a-z_]+/) {
                    #expect(metrics.contains(match.output), "\(file)")
                }
            }
        }
    }

    @Test func onlyClientsThatCanReadSeeTokens() async throws {
        try await TestServer.with(TestServer.yaml + TestServer.client("ops", "apps: [wx1], can: [operate]")) { server in
            for path in ["/status", "/metrics?apps=all"] {
                #expect(try await !server.get(path, key: "admin-key").body.contains("token-wx1"))
            }
            let order = #"{"appid":"wx1"}"#
            #expect(try await server.post("/operate/refresh", order, key: "watcher-key").status == 403)
            #expect(
                try await server.post("/operate/refresh", order, key: "admin-key")["access_token"] == "token-wx1-new"
            )
            let reply = try await server.post("/operate/refresh", order, key: "ops-key")
            #expect(reply["refreshed"] == "true" && reply["access_token"] == nil)
            #expect(server.provider.with { $0.orders } == ["admin", "ops"])
        }
    }

    @Test func stepDownSaysWhoLeads() async throws {
        let other = Member(name: NodeName("b"), incarnation: 2, address: "http://b:2130")
        let cases: [(StepDownOutcome, Int, String?)] = [
            (.handedOver(to: other.name, 8, gap: .zero), 200, "b"), (.notLeader(other, 7), 421, "b"),
            (.noPeer, 409, nil), (.timedOut, 504, nil),
        ]
        try await TestServer.with { server in
            for (outcome, status, leader) in cases {
                server.provider.with { $0.stepDown = outcome }
                let reply = try await server.post("/operate/step-down", key: "admin-key")
                #expect(reply.status == status && reply["leader"] == leader)
            }
        }
    }

    @Test func openAPIMatchesTheRouteTable() async throws {
        try await TestServer.with { server in
            let paths = try await YAMLParser(Array(server.get("/openapi.yaml").body.utf8)).document()["paths"]
            let routes = server.server.routes.all.filter { $0.path != PeerResponder.path }
            // The gateway answers the paths that have a row in its own table.
            let passedOn = ["/sns/jscode2session", "/sns/oauth2/access_token"]
            #expect(paths?.members.map(\.key).sorted() == (routes.map(\.path) + passedOn).sorted())
            for route in routes {
                let operation = try #require(paths?[route.path]?[route.method.rawValue.lowercased()], "\(route.path)")
                let needsKey = route.audience != .anyone && route.audience != .sdk
                #expect(needsKey == (operation["security"] == nil), "\(route.path)")
                let names = (operation["parameters"]?.items ?? []).compactMap { ($0["name"] ?? $0["$ref"])?.text }
                let parameters = names.map { String($0.trimmingPrefix("#/components/parameters/")) }
                #expect(!needsKey || parameters == route.parameters, "\(route.path)")
            }
        }
    }
}

extension YAML {
    fileprivate var members: [YAML.Entry] { if case .mapping(let all) = content { all } else { [] } }
    fileprivate var items: [YAML] { if case .list(let all) = content { all } else { [] } }
    fileprivate var text: String? { if case .text(let text) = content { text } else { nil } }
    fileprivate subscript(key: String) -> YAML? { members.first { $0.key == key }?.value }
}

extension TestServer {
    fileprivate func status(_ query: String = "", language: String = "en") async throws -> StatusDocument {
        let reply = try await get("/status?\(query)", key: "watcher-key", headers: ["Accept-Language: \(language)"])
        return try JSON.decode(from: reply.body.utf8, snakeCase: true)
    }

    fileprivate func fail(_ app: String, losingToken: Bool) {
        var error = WeChatError(.addressRejected, errcode: 40_164, app: AppID(app))
        error.address = Excerpt("203.0.113.7")
        error.requestID = Excerpt(app)
        provider.change(app) {
            $0.lastFailure = FetchFailure(refusedWith: error)
            if losingToken { $0.credential = nil }
        }
    }
}
