import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// The app `hr` and the client `bot` pass from one team to another.
///
/// Everything of the first team has "rival" in its name, or its address.
@Suite(.throttled) struct ReusedNameTests {
    enum Takeover: CaseIterable {
        case reload, restart
    }

    private static let rivalAddress = "10.9.9.9"
    private static let aesKey = String(repeating: "A", count: 43)
    private static let views = ["/status", "/history", "/calls", "/usage", "/inbox", "/metrics?apps=all"]

    @Test(arguments: Takeover.allCases)
    func `a team sees nothing of those who had its names in the file before`(takeover: Takeover) async throws {
        let rival = Team("rival")
        let ours = Team("ours")
        try await withCluster {
            $0.nodes = 1
            $0.startsNodes = false
            $0.apps = [rival.app]
            $0.clients = [rival.caller, rival.bot]
        } do: { cluster in
            let node = cluster.nodes[0]
            try await start(cluster)
            try await leaveTraces(of: rival, in: cluster)

            cluster.wechat.put(ours.app.simulated)
            try replace(rival, with: ours, on: node)
            switch takeover {
            case .reload:
                try await ProcessResult(running: "wxkeeper", ["reload", "--config", node.file]).checked()
            case .restart:
                try await node.stop()
                try await node.start()
            }

            let team = node.http.using(key: ours.botKey)
            try await expectNoTraces(for: team)
            #expect(try await !team.get("/metrics").text.contains(#"client="bot",kind="call""#))

            _ = try await node.http.using(key: ours.callerKey).get("/cgi-bin/user/get")
            try await eventually(team, shows: #""client":"ours""#, at: "/calls")
        }
    }

    @Test func `a rolling reload does not take the new app's events for those of its predecessor`() async throws {
        let rival = Team("rival")
        let ours = Team("ours")
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
            $0.apps = [rival.app]
            $0.clients = [rival.caller, rival.bot]
        } do: { cluster in
            try await start(cluster)
            cluster.wechat.put(ours.app.simulated)
            let (first, last) = (cluster.nodes[0], cluster.nodes[1])
            try replace(rival, with: ours, on: first)
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", first.file]).checked()
            try await push("hello", of: ours, to: first)
            try await eventually(cluster.admin(1), shows: #""backlog":1"#, at: "/inbox")

            try replace(rival, with: ours, on: last)
            let reload = try await ProcessResult(running: "wxkeeper", ["reload", "--config", last.file])

            #expect(reload.terminationStatus == .exited(0), "\(reload.errors)")
        }
    }

    @Test func `each node of a rolling reload checks its own chats`() async throws {
        let rival = Team("rival")
        let ours = Team("ours")
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
            $0.apps = [rival.app]
            $0.clients = [rival.caller, rival.bot]
        } do: { cluster in
            let (first, last) = (cluster.nodes[0], cluster.nodes[1])
            try addChat(of: rival, on: last, in: cluster)
            try await start(cluster)
            cluster.wechat.put(ours.app.simulated)
            try replace(rival, with: ours, on: first)
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", first.file]).checked()
            // The last node now knows the first one's digest, which comes with the same status.
            try await push("hello", of: ours, to: first)
            try await eventually(cluster.admin(1), shows: #""backlog":1"#, at: "/inbox")

            try replace(rival, with: ours, on: last)
            let reload = try await ProcessResult(running: "wxkeeper", ["reload", "--config", last.file])

            #expect(reload.errors.contains("alarms.teams still list it: rival"))
        }
    }

    @Test func `a chat does not get the app that follows one from the file`() async throws {
        let rival = Team("rival")
        let app = LabApp("hr", .wecom, corporation: rival.corporation, secret: rival.secret)
        let other = LabApp("other", .wecom, corporation: rival.corporation, secret: rival.secret)
        try await withCluster {
            $0.nodes = 1
            $0.startsNodes = false
            $0.apps = [app]
        } do: { cluster in
            let node = cluster.nodes[0]
            try addChat(of: rival, on: node, in: cluster)
            try await start(cluster)
            try node.configure(replacing: app.yaml, with: other.yaml)
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", node.file]).checked()
            let ours = Team("ours")
            cluster.wechat.put(ours.app.simulated)

            let json = #"{"kind":"wecom","corpid":"\#(ours.corporation)","secret":"\#(ours.secret)"}"#
            let attempt = try await cluster.admin(0).send("PUT", "/admin/apps/hr", json: json)

            #expect(attempt.text.contains("alarms.teams still list it: rival"))
        }
    }

    @Test func `the last node to load the new file ends the former team's time`() async throws {
        let rival = Team("rival")
        let ours = Team("ours")
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
            $0.apps = [rival.app]
            $0.clients = [rival.caller, rival.bot]
        } do: { cluster in
            try await start(cluster)
            let first = cluster.nodes[0]
            let last = cluster.nodes[1]
            try replace(rival, with: ours, on: first)
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", first.file]).checked()
            _ = try await last.http.using(key: rival.botKey).get("/cgi-bin/rival/get?from_appid=wxother")
            try await eventually(cluster.admin(0), shows: "rival", at: "/calls")

            try replace(rival, with: ours, on: last)
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", last.file]).checked()

            try await eventually("the first node hides the call") {
                let calls = try await first.http.using(key: ours.botKey).get("/calls")
                return calls.status == 200 && !calls.text.contains("rival")
            }
        }
    }

    @Test(arguments: [true, false])
    func `a team sees nothing of those who had its app's name in the API before`(isRemoved: Bool) async throws {
        let rival = Team("rival", corporation: isRemoved ? "wwshared" : nil)
        let ours = Team("ours", corporation: isRemoved ? "wwshared" : nil)
        try await withCluster {
            $0.nodes = 1
            $0.startsNodes = false
        } do: { cluster in
            let admin = cluster.admin(0)
            func put(_ team: Team) async throws {
                cluster.wechat.put(team.app.simulated)
                let response = try await admin.send("PUT", "/admin/apps/hr?same_app=true", json: team.appJSON)
                try #require(response.status == 200)
            }
            try await start(cluster)
            try await put(rival)
            var keyed = rival
            keyed.callerKey = try await cluster.addClient("rival", "--apps", "hr", "--can", "call")
            keyed.botKey = try await cluster.addClient("bot", "--apps", "hr", "--can", "call,observe")
            try await leaveTraces(of: keyed, in: cluster)

            for client in ["rival", "bot"] {
                try #require(try await admin.send("DELETE", "/admin/clients/\(client)").status == 200)
            }
            if isRemoved {
                try await admin.run("app", "remove", "hr", "--force").checked()
            }
            // The first team's event is still waiting, and must stay hidden.
            try await put(ours)
            let key = try await cluster.addClient("bot", "--apps", "hr", "--can", "observe")

            try await expectNoTraces(for: admin.using(key: key))
        }
    }

    @Test func `a name is not reused until its backlog is discarded`() async throws {
        let rival = Team("rival", corporation: "wwshared")
        let ours = Team("ours", corporation: "wwshared")
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
        } do: { cluster in
            let admin = cluster.admin(0)
            try await start(cluster)
            try await cluster.waitForHeartbeats()
            try await add(rival, json: rival.appJSON, to: cluster)
            try await push("confidential", of: rival, to: cluster.nodes[1])
            try await eventually(admin, shows: #""backlog":1"#, at: "/inbox")
            try await admin.send("DELETE", "/admin/apps/hr")
            cluster.wechat.put(ours.app.simulated)

            let attempt = try await admin.send("PUT", "/admin/apps/hr", json: ours.appJSON)
            try #require(attempt.status == 409)
            #expect(attempt.text.contains("/operate/events/discard: rival"))

            try await admin.post("/operate/events/discard", ["appid": "hr", "subscriber": "rival"])
            try await eventually("the name is free") {
                try await admin.send("PUT", "/admin/apps/hr", json: ours.appJSON).status == 200
            }
        }
    }

    @Test func `the first subscriber gets no push that waited for an earlier app`() async throws {
        let rival = Team("rival", corporation: "wwshared")
        let ours = Team("ours", corporation: "wwshared")
        try await withCluster {
            $0.nodes = 1
            $0.startsNodes = false
        } do: { cluster in
            let admin = cluster.admin(0)
            try await start(cluster)
            for team in [rival, ours] {
                try await admin.send("DELETE", "/admin/apps/hr")
                try await add(team, json: team.appJSON.replacing(/\[.*\]/, with: "[]"), to: cluster)
                try await push("for \(team.name)", of: team, to: cluster.nodes[0])
            }
            let bot = admin.using(key: try await cluster.addClient("bot", "--apps", "hr", "--can", "listen"))

            try await admin.run("app", "subscribe", "hr", "ours", "--client", "bot").checked()

            let events = try await bot.get("/events?wait=20").text
            #expect(events.contains("for ours") && !events.contains("for rival"))
        }
    }

    // MARK: Helpers

    private struct Team {
        let name: String
        let corporation: String
        let secret = Crypto.randomBytes(16).hex
        var callerKey = Crypto.randomBytes(20).hex
        var botKey = Crypto.randomBytes(20).hex

        init(_ name: String, corporation: String? = nil) {
            self.name = name
            self.corporation = corporation ?? "ww\(name)"
        }

        var app: LabApp {
            let keys = "token: { value: abc }, aes-key: { value: \(aesKey) }"
            let callback = "callback: { \(keys), subscribers: [{ id: \(name), client: bot }] }"
            return LabApp("hr", .wecom, corporation: corporation, secret: secret, settings: callback)
        }

        var appJSON: String {
            """
            {"kind":"wecom","corpid":"\(corporation)","secret":"\(secret)","callback":\
            {"token":"abc","aes-key":"\(aesKey)","subscribers":[{"id":"\(name)","client":"bot"}]}}
            """
        }

        var caller: String { #"{ id: \#(name), key: { value: "\#(callerKey)" }, apps: [hr], can: [call] }"# }
        var bot: String { #"{ id: bot, key: { value: "\#(botKey)" }, apps: [hr], can: [call, observe] }"# }
    }

    private func start(_ cluster: Cluster) async throws {
        let server = "wecom-url: http://127.0.0.1:\(cluster.wechat.port)"
        for node in cluster.nodes {
            try node.configure(replacing: "  timeout: 3s", with: "  timeout: 3s\n  \(server)")
        }
        try await cluster.startNodes()
        try await cluster.recover()
    }

    /// No robot is behind the webhooks, because these tests need no alarm.
    private func addChat(of team: Team, on node: LabNode, in cluster: Cluster) throws {
        let webhook = #"webhook: { value: "http://127.0.0.1:\#(cluster.wechat.port)/robot" }"#
        let alarms = "alarms: { \(webhook), teams: [{ name: \(team.name), apps: [hr], \(webhook) }] }"
        try node.configure(replacing: "\nwechat:", with: "\n\(alarms)\nwechat:")
    }

    private func add(_ team: Team, json: String, to cluster: Cluster) async throws {
        cluster.wechat.put(team.app.simulated)
        try #require(try await cluster.admin(0).send("PUT", "/admin/apps/hr", json: json).status == 200)
    }

    private func push(_ text: String, of team: Team, to node: LabNode) async throws {
        let keys = SimulatedKeys(token: "abc", aesKey: Self.aesKey, receiver: team.corporation)
        let pusher = SimulatedPusher(url: "\(node.http.url)/callback/hr", keys: keys)
        try #require(try await pusher.push(SimulatedPusher.text(text)).isAcknowledged)
    }

    private func replace(_ old: Team, with new: Team, on node: LabNode) throws {
        try node.configure(replacing: old.app.yaml, with: new.app.yaml)
        try node.configure(replacing: old.caller, with: new.caller)
        try node.configure(replacing: old.bot, with: new.bot)
    }

    /// Makes a login, a waiting event, a call that is rejected before its app is known, and one that raises an alarm.
    private func leaveTraces(of team: Team, in cluster: Cluster) async throws {
        let node = cluster.nodes[0].http
        let admin = cluster.admin(0)
        let headers = ["X-Forwarded-For": Self.rivalAddress]
        try await node.send("POST", "/login", json: #"{"key":"\#(team.botKey)"}"#, headers: headers)
        try await node.using(key: team.botKey).send("GET", "/cgi-bin/rival/get?from_appid=wxother", headers: headers)

        let keys = SimulatedKeys(token: "abc", aesKey: Self.aesKey, receiver: team.corporation)
        _ = try await SimulatedPusher(url: "\(node.url)/callback/hr", keys: keys).push(SimulatedPusher.text("hello"))

        _ = try await cluster.token(of: "hr")
        cluster.wechat.arm(.init(.error(45009), app: "hr", times: 1))
        try await node.using(key: team.callerKey).send("GET", "/cgi-bin/user/get", headers: headers)

        try await eventually(admin, shows: "quota-exceeded")
        try await eventually(admin, shows: #""backlog":1"#, at: "/inbox")
        try await eventually(admin, shows: "/cgi-bin/rival/get", at: "/calls")
        try await eventually(admin, shows: Self.rivalAddress, at: "/history")
    }

    private func expectNoTraces(for team: LabClient) async throws {
        for path in Self.views {
            let response = try await team.get(path)
            let hasTrace = response.text.contains("rival") || response.text.contains(Self.rivalAddress)
            #expect(response.status == 200 && !hasTrace, "\(path)")
        }
        #expect(try await team.get("/inbox").text.contains(#""recent":[]"#))
    }
}
