import HTTPTypes
import KeeperCore
import Testing

@testable import KeeperHTTP

/// `GET /history`, the same on the page, and what operators add to it.
@Suite struct HistoryTests {
    private func node() -> FakeProvider {
        let provider = FakeProvider()
        provider.change { $0.history = .success(.example()) }
        return provider
    }

    @Test func history_TellsWhoLed_AndWhatBecameOfTokens() async throws {
        let provider = node()
        let reply = try await provider.ask(.get, "/history?appid=wx1&limit=7", as: "watcher")
        #expect(reply.status == 200 && provider.questions == [.init(app: AppID("wx1"), most: 7)])
        let term = try #require((try reply.json["terms"] as? [[String: any Sendable]])?.first)
        #expect(term["node"] as? String == "b" && term["epoch"] as? Int == 8)
        #expect(term["reason"] as? String == "a did not renew the lease")
        let rotation = try #require((try reply.json["rotations"] as? [[String: any Sendable]])?.first)
        #expect(rotation["appid"] as? String == "wx1" && rotation["took_ms"] as? Int == 412)
    }

    @Test(arguments: ["limit=0", "limit=2001", "limit=many", "limit=1&limit=2", "appid=wx1%23jsapi"])
    func oddQuestion_IsRefused(query: String) async throws {
        let provider = node()
        #expect(try await 400..<500 ~= provider.ask(.get, "/history?\(query)", as: "watcher").status)
        #expect(provider.questions.isEmpty)
    }

    @Test func historyNeedsItsScope() async throws {
        #expect(try await node().ask(.get, "/history").status == 401)
        #expect(try await node().ask(.get, "/history", as: "shop").status == 403)
    }

    @Test func withoutRedis_ItIs503_AndThePageSaysSo() async throws {
        let provider = node()
        let refusal = StoreRefusal(code: "OOM", reason: "Redis is full", remedy: "make room")
        provider.change { $0.history = .failure(.rejected(refusal)) }
        let reply = try await provider.ask(.get, "/history", as: "watcher")
        #expect(reply.status == 503 && reply.header("Retry-After") == "2" && reply.text.contains("make room"))
        let page = try await provider.ask(.get, "/", as: "watcher")
        #expect(page.status == 200 && page.text.contains(">Redis does not tell what has happened</p>"))
        #expect(page.text.contains(">cannot be read from Redis right now</p>"))
        let asked = provider.questions.count
        provider.change { $0.health.isStoreReachable = false }
        #expect(try await provider.ask(.get, "/", as: "watcher").status == 200)
        #expect(provider.questions.count == asked, "nobody waits for a Redis that is known to be away")
    }

    @Test func page_ShowsTheHistory_Escaped() async throws {
        let provider = node()
        let page = try await provider.ask(.get, "/", as: "watcher").text
        let time = #"<time datetime="2026-11-27T20:59:41Z">2026-11-27 20:59:41 UTC</time>"#
        #expect(page.contains("<td>\(time)</td><th scope=\"row\">b</th>"))
        #expect(page.contains("a did not renew the lease: took the lease</td>"))
        #expect(page.contains("<td class=\"story failed\">renewal was due: got no token: &lt;b&gt;</td>"))
        #expect(provider.questions == [.init(app: nil, most: StatusPage.entriesRead)])
    }

    @Test func orderThatIsCarriedOut_IsRemembered_WithWhoGaveIt() async throws {
        let provider = FakeProvider()
        _ = try await provider.ask(.post, "/operate/step-down", as: "operator")
        _ = try await provider.ask(.post, "/operate/refresh", as: "operator", body: #"{"appid":"wx1"}"#)
        #expect(
            provider.notes.map(\.why) == [
                "operator asked this node to step down",
                "operator asked for a new token",
            ])
        #expect(provider.notes.allSatisfy { PhraseBook.standard.chinese($0.why ?? "") != nil })
        #expect(provider.notes.map(\.client) == Array(repeating: "operator", count: 2))
        #expect(provider.notes.map(\.app) == [nil, AppID("wx1")])
    }

}

extension History {
    /// A takeover and a rotation, with everything that there can be.
    static func example() -> History {
        var takeover = AuditRecord("takeover", .done)
        takeover.why = "took the lease"
        takeover.client = "ops"
        var term = HistoryEntry(takeover, by: NodeName("b"), at: .milliseconds(1_795_813_181_237))
        (term.epoch, term.reason) = (8, "a did not renew the lease")
        var rotation = AuditRecord("rotation", .failed)
        (rotation.app, rotation.errcode, rotation.token) = (AppID("wx1"), 40164, Fingerprint("9f86d081884c7d65"))
        (rotation.why, rotation.client) = ("got no token: <b>", "ops")
        var entry = HistoryEntry(rotation, by: NodeName("b"), at: .milliseconds(1_795_813_187_496))
        (entry.reason, entry.tookMs) = ("renewal was due", 412)
        return History(terms: [term], rotations: [entry])
    }
}
