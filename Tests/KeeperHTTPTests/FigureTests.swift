import Foundation
import HTTPTypes
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

/// Every figure of `/metrics`, `/status` and `/health` is the one that its name says.
@Suite struct FigureTests {
    /// By their names in `/status` and in `/metrics`; nil where the metric has labels.
    private static let names: [(status: String, metric: String?, value: Int)] = [
        ("timer_runs", "ticks", 1211), ("terms", nil, 1), ("refreshes_done", "refreshes_done", 12),
        ("refreshes_failed", "refreshes_failed", 3), ("unknown_calls", "unknown_calls", 2),
        ("stale_publications", "stale_publications", 6), ("external_rotations", "external_rotations", 7),
        ("restorations", "restorations", 8), ("refreshes_asked", "refreshes_asked", 4), ("forwards", nil, 10),
        ("renewals_failed", "renewals_failed", 11),
    ]

    private func provider(_ change: (inout NodeStatus) -> Void = { _ in }) -> FakeProvider {
        var status = NodeStatus.example()
        change(&status)
        let provider = FakeProvider()
        provider.change {
            $0.status = status
            $0.health = status.health
        }
        return provider
    }

    private func metrics(
        _ query: String = "", _ change: (inout NodeStatus) -> Void = { _ in }
    ) async throws -> [String] {
        let reply = try await provider(change).ask(.get, "/metrics\(query)", as: "watcher")
        return reply.text.split(separator: "\n").map(String.init)
    }

    @Test func counters_AreWhatTheirNamesSay() async throws {
        let lines = try await metrics()
        let status = try await provider().ask(.get, "/status", as: "watcher")
        let counters = try #require(try status.json["counters"] as? [String: any Sendable])
        for (name, metric, value) in Self.names {
            #expect(counters[name] as? Int == value, "\(name)")
            guard let metric else { continue }
            #expect(lines.contains("wxkeeper_\(metric)_total \(value)"), "\(metric)")
            #expect(lines.contains("# TYPE wxkeeper_\(metric)_total counter"), "\(metric)")
        }
        #expect(Set(counters.keys) == Set(Self.names.map(\.status) + ["start_time", "seconds_left"]))
    }

    @Test func gauges_AreWhatTheirNamesSay() async throws {
        let lines = try await metrics { status in
            status.health.isStale = true
            status.health.isStoreReachable = false
            status.health.reasonsNotReady = [.draining]
            status.health.illCount = 2
        }
        let gauges = [
            "ready 0", "leader 1", "epoch 7", "redis_reachable 0", "stale 1", "nodes 3", "apps 3", "apps_ill 2",
            "uptime_seconds 18079.000", "sync_age_seconds 0.310", "lease_left_seconds 4.250",
        ]
        for line in gauges { #expect(lines.contains("wxkeeper_\(line)"), "\(line)") }
        // Nothing is told that has no row above.
        let others = ["_total ", "_sum ", "_count ", "{"]
        let plain = lines.filter { line in !line.hasPrefix("#") && !others.contains { line.contains($0) } }
        #expect(plain.count == gauges.count)
        let well = try await metrics()
        for line in ["ready 1", "redis_reachable 1", "stale 0"] {
            #expect(well.contains("wxkeeper_\(line)"), "\(line)")
        }
    }

    @Test func figuresOfAnApp_AreWhatTheirNamesSay() async throws {
        var ill = AppStatus.example(
            "wx1", left: nil, isInDoubt: true, trouble: Trouble(errcode: 40164, summary: "ip"))
        ill.externalRotations = ExternalRotations(count: 3, age: .seconds(9))
        let unreachable = AppStatus.example("wx2", trouble: Trouble(summary: "no connection"))
        let lines = try await metrics("?apps=all") { $0.apps = [ill, unreachable, .example("wx3")] }
        let figures = [
            ("credential_left_seconds", ["0.000", "6734.000", "6734.000"]), ("credential_uncertain", ["1", "0", "0"]),
            ("credential_errcode", ["40164", "-1", "0"]),
            ("credential_external_rotations", ["3", "0", "0"]), ("credential_rotations_today", ["5", "5", "5"]),
        ]
        #expect(lines.count { $0.contains("{app=\"wx1\"") } == figures.count)
        for (name, values) in figures {
            for (app, value) in zip(["wx1", "wx2", "wx3"], values) {
                #expect(lines.contains("wxkeeper_\(name){app=\"\(app)\",line=\"stable\"} \(value)"), "\(name)")
            }
        }
    }

    // MARK: What a person reads

    private func status(_ change: (inout NodeStatus) -> Void) async throws -> Reply {
        try await provider(change).ask(.get, "/status", as: "watcher")
    }

    @Test func redisThatRefuses_IsToldWithItsReason_Everywhere() async throws {
        let refusal = StoreRefusal(code: "OOM", reason: "it is full", remedy: "free it")
        let change = { (status: inout NodeStatus) in status.health.storeRefusal = refusal }
        let reply = try await status(change)
        #expect(try reply.string("redis") == "refusing" && reply.string("redis_code") == "OOM")
        #expect(try reply.string("redis_reason") == "it is full; free it" && reply.string("level") == "attention")
        let health = try await provider(change).ask(.get, "/health")
        #expect(try health.string("redis") == "refusing" && health.string("redis_code") == "OOM")
        #expect(!health.text.contains("full"), "whoever has no key learns the code alone")
    }

    @Test func uncertaintyOfTheNode_AsksForAttention() async throws {
        let stale = try await status { $0.health.isStale = true }
        #expect(try stale.string("summary") == "This node cannot confirm that it is up to date")
        let alone = try await status { $0.health.isStoreReachable = false }
        #expect(try alone.string("summary") == "Redis does not answer; tokens are served from memory")
        for reply in [stale, alone] { #expect(try reply.string("level") == "attention") }
    }

    @Test func members_AreShownWithTheirWayToWeChat() async throws {
        let reply = try await status { $0.members[1].member.reachesWeChat = false }
        let nodes = try #require(try reply.json["nodes"] as? [[String: any Sendable]])
        #expect(nodes.map { $0["wechat"] as? String } == ["fit", "unfit", "fit"])
        let app = try #require((try reply.json["apps"] as? [[String: any Sendable]])?.first)
        #expect(app["next_attempt_seconds"] as? Int == 3134 && app["rotations_today"] as? Int == 5)
        #expect(app["age_seconds"] as? Int == 466 && app["life_seconds"] as? Int == 7200)
    }
}
