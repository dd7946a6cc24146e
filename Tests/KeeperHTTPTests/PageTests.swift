import Foundation
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

/// What the page says to whom: its language, what is wrong and what to do, who led and why, and its buttons.
@Suite struct PageTests {
    private func page(
        _ provider: FakeProvider, _ uri: String = "/", as client: String = "watcher", headers: HTTPFields = [:]
    ) async throws -> Reply {
        var headers = headers
        headers[.authorization] = "Bearer \(client)-key"
        return try await World.server(provider).application.test(.live) { [headers] server in
            try await server.execute(uri: uri, method: .get, headers: headers) { Reply($0) }
        }
    }

    private func node(_ apps: [AppStatus]) -> FakeProvider {
        let provider = FakeProvider()
        provider.change {
            $0.status = .example(apps: apps)
            $0.history = .success(.example())
        }
        return provider
    }

    @Test(arguments: [
        ("en-GB,en;q=0.9", "", "", "en"), ("zh-CN,zh;q=0.9,en;q=0.8", "", "", "zh-CN"),
        ("fr, zh-TW;q=0.4, en;q=0.3", "", "", "zh-CN"), ("zh;q=0, en;q=0.1", "", "", "en"), ("", "", "", "en"),
        ("en", "a=b; language=zh-CN", "", "zh-CN"), ("zh", "language=zh-CN", "?language=en", "en"),
        ("zh", "language=no", "", "zh-CN"),
    ])
    func language_IsTheOneChosen_OrTheBrowsers(
        accepted: String, cookie: String, query: String, expected: String
    ) async throws {
        let reply = try await page(
            node([.example("wx1")]), "/\(query)",
            headers: [.accept: "text/html,*/*;q=0.8", .acceptLanguage: accepted, .cookie: cookie])
        #expect(reply.text.contains("<html lang=\"\(expected)\">"))
        // A choice is remembered.
        let remembered = reply.header("Set-Cookie")?.hasPrefix("language=\(expected);") ?? false
        #expect(remembered == (query == "?language=en"))
    }

    /// It asks in the language of the page every two seconds, whatever was chosen elsewhere since.
    @Test func script_ChoosesNoLanguageForTheReader() async throws {
        let headers: HTTPFields = [.accept: "*/*", .cookie: "language=zh-CN"]
        let reply = try await page(node([.example("wx1")]), "/?language=en", headers: headers)
        #expect(reply.text.contains("<html lang=\"en\">") && reply.header("Set-Cookie") == nil)
    }

    @Test func appInTrouble_IsNamedFirst_WithCauseAndDeed_InBothLanguages() async throws {
        let trouble = Trouble(
            errcode: 40164,
            summary: "WeChat refused with 40164: the calling IP address is not on the account's allow-list: 1.2.3.4")
        let provider = node([.example("wx1"), .example("wx2", left: nil, trouble: trouble)])
        let english = try await page(provider).text
        #expect(english.contains("a leads. 1 of 3 apps needs attention"))
        #expect(english.contains("<b>wx2</b> no valid token; \(trouble.summary.replacing("'", with: "&#39;"))</p>"))
        #expect(english.contains("IP 白名单"))
        let chinese = try await page(provider, "/?language=zh-CN").text
        #expect(chinese.contains("当前 leader：a。3 个应用里有 1 个需要处理"))
        #expect(chinese.contains("<b>wx2</b> 没有可用的 token；微信拒绝，errcode 40164：调用方的 IP 地址不在白名单里：1.2.3.4</p>"))
        #expect(chinese.contains("把这个地址加入 API IP 白名单"))
    }

    @Test func missingNode_IsSaidToBe_AndStandsAmongTheOthers() async throws {
        let provider = node([.example("wx1")])
        provider.change {
            $0.status.members.append(
                SeenMember(.example("d", address: "http://10.0.0.14:2130"), silence: .seconds(185)))
        }
        let english = try await page(provider, "/?language=en").text
        #expect(english.contains("Node d: gone for 3 min 5 s") && english.contains("http://10.0.0.14:2130"))
        #expect(english.contains("<th scope=\"row\">d</th><td class=\"state attention\">gone for 3 min 5 s</td>"))
        #expect(english.contains(">3 min ago</td>") && english.contains("If it has stopped, start it"))
        #expect(try await page(provider, "/?language=zh-CN").text.contains("节点 d：失联 3 分 5 秒"))
    }

    @Test func appsWithOneTrouble_AreOneConcern() {
        let trouble = Trouble(errcode: 45009, summary: "WeChat refused with 45009: the quota")
        let concerns = Concern.all(in: .example(apps: (0..<100).map { .example("wx\($0)", trouble: trouble) }))
        #expect(concerns.count == 1 && concerns.first?.others == 99 && concerns.first?.subject == "wx0")
    }

    @Test func deadApp_DoesNotHideBehindAMilderOne() {
        let trouble = Trouble(errcode: 45009, summary: "WeChat refused with 45009: the quota")
        let apps: [AppStatus] = [.example("wx1", trouble: trouble), .example("wx2", left: nil, trouble: trouble)]
        let concerns = Concern.all(in: .example(apps: apps))
        #expect(concerns.map(\.subject) == ["wx2", "wx1"])
        #expect(concerns.map(\.level) == [.bad, .attention])
    }

    @Test func missingReplica_IsNotBlamedOnWeChat() {
        let app = AppStatus.example("wx1", trouble: Trouble(summary: StoreRefusal.noReplica.description))
        #expect(app.words.chinese.contains("从节点") && app.deed.english.contains("replica"))
    }

    @Test func errcode40001_BlamesTheSecret_ButNotForATicket() {
        let trouble = Trouble(errcode: 40001, summary: "WeChat refused with 40001")
        var apps: [AppStatus] = ["wx1", "wx3#jsapi"].map { .example($0, trouble: trouble) }
        apps[1].line = .ticket(.jsapi)
        let deeds = Concern.all(in: .example(apps: apps)).map { $0.deed.english.prefix { $0 != " " } }
        #expect(deeds == ["Write", "Nothing:"])
    }

    @Test(arguments: [
        ("en", ["our own nodes with another Redis", "force_refresh", "WeCom ended", "old copy", "same cluster.redis"]),
        ("zh-CN", ["另一个 Redis", "force_refresh", "企业微信让它", "旧备份", "cluster.redis 一致"]),
    ])
    func earlyDeath_IsExplained_WithWhatToDo(language: String, words: [String]) async throws {
        var app = AppStatus.example("wx1")
        app.externalRotations = ExternalRotations(count: 1, age: .seconds(40))
        let text = try await page(node([app]), "/?language=\(language)").text
        #expect(words.filter { !text.contains($0) } == [])
    }

    @Test(arguments: [Alarm.Reason.foreignWriting, .nameContested(by: "http://c")])
    func alarmAboutTheNode_IsAConcern(reason: Alarm.Reason) {
        var status = NodeStatus.example()
        status.alarms = [Alarm(nil, reason)]
        #expect(Concern.all(in: status).map(\.cause) == [status.alarms[0].cause] && Verdict(status).level == .attention)
    }

    @Test(arguments: [
        (CredentialLine.classic, "within five minutes"), (.stable, "makes the old one void"), (.wecom, "the same one"),
    ])
    func whoReplacesAToken_IsToldWhatBecomesOfTheOld(line: CredentialLine, words: String) {
        #expect(OrderView.refresh("wx1", line, in: .english).effect.contains(words))
    }

    @Test func lastChange_IsTold_WithWhoOrderedIt() async throws {
        var order = AuditRecord("order", .done)
        (order.client, order.why) = ("ops", "ops asked this node to step down")
        var history = History.example()
        history.terms.append(HistoryEntry(order, by: NodeName("a"), at: .milliseconds(history.terms[0].atMs - 200)))
        let provider = FakeProvider()
        provider.change { [history] in
            $0.history = .success(history)
            $0.status.health.epoch = 8
        }
        let text = try await page(provider).text
        #expect(text.contains(">a did not renew the lease, as ops ordered</p>"))
        // Of this term the history does not know yet.
        provider.change { $0.status.health.epoch = 9 }
        #expect(try await page(provider).text.contains(">not told yet</p>"))
    }

    @Test func follower_SaysWhoKnowsTheNextTry() async throws {
        var app = AppStatus.example("wx1")
        app.nextAttempt = nil
        let provider = node([app])
        #expect(try await !page(provider).text.contains(">see the leader</td>"))
        provider.change { $0.status.health = .example(role: .follower) }
        #expect(try await page(provider).text.contains(">see the leader</td>"))
    }

    @Test func buttons_AreThereForOperators_AndForNobodyElse() async throws {
        let provider = node([.example("wx1"), .example("wx1#jsapi")])
        #expect(try await !page(provider).text.contains("<button type=\"button\" data-path"))
        let text = try await page(provider, as: "admin").text
        let bodies = text.matches(of: /data-path="([a-z-]+)" data-body="([^"]*)"/).map { "\($0.1) \($0.2)" }
        #expect(
            bodies.map { $0.replacing("&quot;", with: "'") } == [
                "refresh {'appid':'wx1'}", "step-down {}",
            ])
    }
}
