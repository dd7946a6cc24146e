import Foundation
import HTTPTypes
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

@Suite struct StatusTests {
    private let evil = Trouble(errcode: 40164, summary: #"<script>alert("x")</script> & 'more'"#)

    private func node(_ apps: [AppStatus]) -> FakeProvider {
        let provider = FakeProvider()
        provider.change { $0.status = .example(apps: apps) }
        return provider
    }

    @Test func status_ShowsTheOldCountersByReadableNames() async throws {
        let apps: [AppStatus] = [.example("wx1"), .example("wx2", left: .seconds(61))]
        let reply = try await node(apps).ask(.get, "/status", as: "watcher")
        #expect(reply.status == 200)
        let counters = try #require(try reply.json["counters"] as? [String: any Sendable])
        #expect(counters["timer_runs"] as? Int == 1211)
        #expect(counters["seconds_left"] as? Int == 61)
        #expect(counters["refreshes_done"] as? Int == 12)
        #expect(counters["refreshes_failed"] as? Int == 3)
        let start = try #require(counters["start_time"] as? String)
        let age = try -Date(start, strategy: .iso8601).timeIntervalSinceNow
        #expect(abs(age - 18_079) < 60)
    }

    @Test func status_ShowsNodesAndApps_WithoutTokens() async throws {
        let reply = try await node([.example("wx1", trouble: evil)]).ask(.get, "/status", as: "watcher")
        let nodes = try #require(try reply.json["nodes"] as? [[String: any Sendable]])
        #expect(nodes.map { $0["name"] as? String } == ["a", "b", "c"])
        #expect(nodes.map { $0["leader"] as? Bool } == [true, false, false])
        #expect(nodes.map { $0["last_seen_ms"] as? Int } == [0, 100, 200])
        let app = try #require((try reply.json["apps"] as? [[String: any Sendable]])?.first)
        #expect(app["fingerprint"] as? String == "9f86d081884c7d65")
        #expect(app["seconds_left"] as? Int == 6734)
        #expect(app["well"] as? Bool == false)
        #expect(try reply.string("level") == "attention")
    }

    @Test(arguments: [(599, "attention"), (600, "well")])
    func earlyDeath_AsksForAttention_ForTenMinutes(age: Int, level: String) async throws {
        var app = AppStatus.example("wx1")
        app.externalRotations = ExternalRotations(count: 2, age: .seconds(age))
        let reply = try await node([app]).ask(.get, "/status", as: "watcher")
        let shown = try #require((try reply.json["apps"] as? [[String: any Sendable]])?.first)
        #expect(shown["external_rotations"] as? [String: Int] == ["count": 2, "age_seconds": age])
        #expect(try shown["well"] as? Bool == true && reply.string("level") == level)
    }

    @Test func nodeWithOtherApps_IsShown_BesideOtherTroubles() async throws {
        let provider = node([.example("wx1", left: nil)])
        provider.change {
            $0.status.members[1].member.appsDigest = 1
            $0.status.members[2].silence = .seconds(6)
        }
        let reply = try await provider.ask(.get, "/status", as: "watcher")
        let nodes = try #require(try reply.json["nodes"] as? [[String: any Sendable]])
        #expect(nodes.map { $0["apps_differ"] as? Bool } == [false, true])
        let trouble = "keeps other apps than a"
        #expect(try reply.string("summary") == "1 of 3 apps needs attention. Node b: \(trouble); and 1 more node")
        #expect(try await provider.ask(.get, "/", as: "watcher").text.contains("follower; \(trouble)"))
    }

    @Test func page_EscapesTheWordsOfATrouble() async throws {
        let reply = try await node([.example("wx1", trouble: evil)]).ask(.get, "/", as: "watcher")
        #expect(reply.status == 200)
        #expect(reply.header("Content-Type") == "text/html; charset=utf-8")
        #expect(!reply.text.contains("<script>alert"))
        #expect(reply.text.contains("&lt;script&gt;alert(&quot;x&quot;)&lt;/script&gt; &amp; &#39;more&#39;"))
    }

    @Test func page_AllowsOnlyItsOwnStyleAndScript() async throws {
        let reply = try await node([.example("wx1")]).ask(.get, "/", as: "watcher")
        let policy = try #require(reply.header("Content-Security-Policy"))
        #expect(policy.contains("default-src 'none'") && policy.contains("script-src 'sha256-"))
        #expect(!policy.contains("unsafe"))
        #expect(!reply.text.contains("http://") || reply.text.contains("http://10.0.0.11:2130"))
        #expect(!reply.text.contains("src=\"http") && !reply.text.contains("href=\"http"))
    }

    @Test func page_ShowsWhatTheOldOneShowed() async throws {
        let text = try await node([.example("wx1")]).ask(.get, "/", as: "watcher").text
        for label in ["Start time", "Timer runs", "Seconds left", "Refreshes done", "Refreshes failed"] {
            #expect(text.contains("<dt>\(label)"))
        }
        for value in ["1,211", "6,734", "1 h 52 min", "4.2 s", "9f86d081884c7d65", "http://10.0.0.12:2130"] {
            #expect(text.contains(value), "\(value) is missing")
        }
    }

    @Test func page_NamesIllAppsFirst_AndNoMoreThan50() async throws {
        let apps = (0..<300).map { AppStatus.example("wx\($0)", left: $0 == 299 ? nil : .seconds(60)) }
        let text = try await node(apps).ask(.get, "/", as: "watcher").text
        #expect(text.components(separatedBy: "<progress").count - 1 == 50)
        #expect(text.contains("wx299") && !text.contains("wx298"))
        #expect(text.contains("1 to 50 of 300") && text.contains("page=2"))
    }
}
