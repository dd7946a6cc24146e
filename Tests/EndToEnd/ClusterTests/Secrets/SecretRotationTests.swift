import Basics
import CurlClient
import KeeperCore
import Synchronization
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct SecretRotationTests {
    private let new = Crypto.randomBytes(20).hex

    @Test func `rotating the secret under load loses nothing and leaves nothing for the old secret`() async throws {
        let plan = { (plan: inout ClusterPlan) in plan.apps += [LabApp(classic, .classic), LabApp(office, .wecom)] }
        try await CallbackFixture.with(nodes: 3, behavior: { _ in .status(502) }, plan: plan) { fixture in
            let cluster = fixture.cluster
            let old = cluster.plan.clusterSecret
            try await cluster.addRunTimeEntries()
            let firstDay = try #require(await cluster.front.get("/usage")["day"])
            let backlog = try await fixture.pushMany(90)
            let issuedTokens = cluster.issuedTokens
            let oldPass = try await cluster.pass()
            let load = RotationLoad(fixture, apps: [stable, classic, office, "wxadded", "wxlegacy"], pass: oldPass)

            try await load.run {
                try await load.restartAll(secret: old, secondary: new)
                try await cluster.waitUntilAllNodesShow("every node has it")
                let before = try await CiphertextScan(of: cluster).counts(under: old)
                #expect(Set(before.keys) == Set(CiphertextScan.purposes))

                try await load.restartAll(secret: new, secondary: old)
                try await cluster.waitUntilAllNodesShow(#""needs":[{"code":"passes""#)
                #expect(try await CiphertextScan(of: cluster).counts(under: old) == [:])

                try await load.use(pass: cluster.pass())
                try await load.restartAll(secret: new)
            }

            #expect(cluster.issuedTokens == issuedTokens)
            #expect(try await cluster.front.call(with: oldPass)["errcode"] == "42001")
            #expect(try await cluster.front.get("/history").text.contains("wxremoved"))
            let history = try await cluster.front.get("/history").text
            #expect(history.ranges(of: "use a new secret").count == cluster.nodes.count)
            #expect(try await cluster.admin(0).get("/admin/clients/shop").text.contains("last_seen"))
            // The load makes one call for each push.
            try await eventually("the usage has every call", every: .milliseconds(250)) {
                try await cluster.countCalls(since: firstDay) == load.messages.count
            }

            // WeChat's repeats of the first pushes must still be recognized.
            try await fixture.pushMany(5)
            let messages = backlog.union(load.messages)
            try await eventually(cluster.front, shows: #""backlog":\#(messages.count),"client":"worker""#, at: "/inbox")
            try await cluster.front.post("/operate/events/retry", ["appid": stable, "subscriber": "program"])
            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `a single node keeps its calls, usage and history, and leaves nothing for the old secret`() async throws
    {
        let plan = { (plan: inout ClusterPlan) in plan.isSingleNode = true }
        try await CallbackFixture.with(behavior: { _ in .status(502) }, plan: plan) { fixture in
            let cluster = fixture.cluster
            let state = "\(cluster.sandbox.path)/state-a"
            let old = try readFile(state + "/secret").trimmed
            let firstDay = try #require(await cluster.front.get("/usage")["day"])
            try await cluster.admin(0).run("client", "add", "shop", "--apps", stable).checked()
            try await fixture.pushMany(20)
            _ = try await cluster.front.call(with: cluster.pass())
            try await cluster.nodes[0].stop()
            let before = try await CiphertextScan(of: cluster).counts(
                under: old,
                for: CiphertextScan.singleNodePurposes
            )
            #expect(Set(before.keys) == Set(CiphertextScan.singleNodePurposes))

            try await ProcessResult(running: "mv", ["secret", "secondary-secret"], in: state).checked()
            try await cluster.nodes[0].start()
            try await eventually("the node is done") { cluster.nodes[0].log.contains("deleted secondary-secret") }
            try await cluster.nodes[0].stop()
            try await cluster.nodes[0].start()

            #expect(
                try await CiphertextScan(of: cluster).counts(under: old, for: CiphertextScan.singleNodePurposes) == [:]
            )
            #expect(cluster.issuedTokens == 1)
            #expect(try await cluster.countCalls(since: firstDay) == 1)
            #expect(try await cluster.front.get("/calls").text.contains(#""client":"caller""#))
            #expect(try await cluster.front.get("/history").text.contains("added client shop"))
            #expect(try await cluster.front.get("/history").text.ranges(of: "use a new secret").count == 1)
            #expect(try await cluster.admin(0).get("/admin/clients/caller").text.contains("last_seen"))
        }
    }

    @Test func `a node stops sweeping until Redis restarts`() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            // On an idle node, only a sweep scans hashes.
            let hasSwept = { try await cluster.redis.run("INFO", "commandstats").contains("cmdstat_hscan") }
            try await cluster.nodes[0].restart(secret: cluster.plan.clusterSecret, secondary: new)
            try await cluster.waitUntilAllNodesShow(#""needed":false"#)
            try await eventually("there is no sweep for longer than the pause between two", within: .seconds(40)) {
                try await cluster.redis.run("CONFIG", "RESETSTAT")
                try await Task.sleep(for: .seconds(8))
                return try await !hasSwept()
            }

            await cluster.redis.stop()
            try await cluster.redis.start()
            try await eventually("the node sweeps again") { try await hasSwept() }
        }
    }

    @Test func `steps that are out of order are rejected`() async throws {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            let old = cluster.plan.clusterSecret
            let node = cluster.nodes[0]

            try node.configure(secret: new, secondary: old)
            try await node.expectRejection(by: "check", saying: "is missing on these nodes: b")

            try await cluster.nodes[1].restart(secret: old, secondary: new)
            try await node.restart(secret: new, secondary: old)
            try await eventually(node.http, shows: "finish the swap: b")
            try await node.stop()
            try node.configure(secret: new)
            try await node.expectRejection(by: "serve", saying: "put it back")

            for node in cluster.nodes {
                try await node.restart(secret: new, secondary: old)
            }
            try await cluster.waitUntilAllNodesShow(#""needed":false"#)
        }
    }

    /// It would never take the lease, so a leader whose fetches fail would hand over again and again.
    @Test func `the lease is not offered to a node that has only the secondary secret`() async throws {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            let leader = cluster.nodes[0]
            let excluded = cluster.nodes[1]
            try await leader.restart(secret: cluster.plan.clusterSecret, secondary: new)
            try await excluded.stop()
            try excluded.configure(secret: new)
            try await excluded.start()
            try await eventually(excluded.http, shows: "redis-foreign-data")

            try await eventually("the leader has no successor", every: .seconds(1)) {
                try await leader.http.post("/operate/step-down").status == 409
            }
        }
    }
}

/// Sends reads, gateway calls and pushes without retries, to every node that is not restarting.
private final class RotationLoad: Sendable {
    private struct State {
        var pass: String
        var restarting: LabNode?
        var rounds = 0
        var messages: Set<String> = []
        var isFinished = false
    }

    private let fixture: CallbackFixture
    private let apps: [String]
    private let state: Mutex<State>

    init(_ fixture: CallbackFixture, apps: [String], pass: String) {
        self.fixture = fixture
        self.apps = apps
        state = Mutex(State(pass: pass))
    }

    var messages: Set<String> { state.withLock { $0.messages } }

    func use(pass: String) {
        state.withLock { $0.pass = pass }
    }

    func run(during body: () async throws -> Void) async throws {
        async let sending: Void = keepSending()
        try await body()
        state.withLock { $0.isFinished = true }
        try await sending
    }

    func restartAll(secret: String, secondary: String? = nil) async throws {
        for node in fixture.cluster.nodes {
            try await sendOneRound(avoiding: node)
            try await node.restart(secret: secret, secondary: secondary)
            try await sendOneRound(avoiding: nil)
        }
    }

    private func sendOneRound(avoiding node: LabNode?) async throws {
        let start = state.withLock { state in
            state.restarting = node
            return state.rounds
        }
        // The round in progress began before this change, so wait for the next one too.
        try await eventually("a whole round of requests is sent") { state.withLock { $0.rounds } >= start + 2 }
    }

    private func keepSending() async throws {
        let cluster = fixture.cluster
        while !state.withLock({ $0.isFinished }) {
            let current = state.withLock { $0 }
            for (index, node) in cluster.nodes.enumerated() where node !== current.restarting {
                for app in apps {
                    #expect(await cluster.wechat.isAlive(node.http.token(of: app) ?? ""), "\(app) on \(node.name)")
                }
                #expect(try await node.http.call(with: current.pass)["errcode"] == nil)
                let pushed = try await fixture.pushMany(1, at: [index], prefix: "\(node.name) \(current.rounds)")
                state.withLock { $0.messages.formUnion(pushed) }
            }
            state.withLock { $0.rounds += 1 }
            try await Task.sleep(for: .milliseconds(100))
        }
    }
}

extension Cluster {
    /// Adds up the calls of the load on `firstDay` and today, which differ after midnight in Beijing.
    fileprivate func countCalls(since firstDay: String) async throws -> Int {
        let today = try await front.get("/usage")["day"] ?? firstDay
        var total = 0
        for day in Set([firstDay, today]) {
            let usage = try await front.get("/usage?day=\(day)").text
            let match = usage.firstMatch(of: /"calls":(\d+),"client":"caller"[^}]*getcallbackip/)
            total += match.flatMap { Int($0.1) } ?? 0
        }
        return total
    }

    /// Adds apps and a client, and leaves a removed app's token and superseded entries in Redis.
    fileprivate func addRunTimeEntries() async throws {
        let secret = Crypto.randomBytes(16).hex
        let apis = ["wxadded": "stable", "wxlegacy": "classic", "wxremoved": "stable"]
        for (app, api) in apis {
            wechat.put(SimulatedApp(id: app, secret: secret))
            try await admin(0).send("PUT", "/admin/apps/\(app)", json: #"{"secret":"\#(secret)","api":"\#(api)"}"#)
            try await token(of: app)
        }
        try await admin(0).send("DELETE", "/admin/apps/wxremoved")

        let key = try await admin(0).send("PUT", "/admin/clients/shop", json: #"{"apps":"all"}"#)["key"]
        #expect(await front.using(key: key ?? "").token(of: stable) != nil)
    }

    fileprivate func pass() async throws -> String {
        let target = "/cgi-bin/token?grant_type=client_credential&appid=\(stable)&secret=\(plan.callerKey)"
        return try #require(try await front.get(target)["access_token"])
    }
}

extension LabClient {
    fileprivate func call(with pass: String) async throws -> CurlResponse {
        try await get("/cgi-bin/getcallbackip?access_token=\(pass)")
    }
}

extension LabNode {
    fileprivate func configure(secret: String, secondary: String? = nil) throws {
        let current = try #require(readFile(file).firstMatch(of: /\n  secret: .*(?:\n  secondary-secret: .*)?/))
        let secondaryLine = secondary.map { "\n  secondary-secret: { value: '\($0)' }" } ?? ""
        try configure(replacing: String(current.output), with: "\n  secret: { value: '\(secret)' }\(secondaryLine)")
    }

    fileprivate func restart(secret: String, secondary: String? = nil) async throws {
        try await stop()
        try configure(secret: secret, secondary: secondary)
        try await start()
        try await eventually("node \(name) is ready") { await http.isOK("/readyz") }
    }

    func expectRejection(by command: String, saying text: String) async throws {
        let arguments = ["60", try Program.find("wxkeeper"), command, "--config", file]
        let result = try await ProcessResult(running: "timeout", arguments)
        #expect((result.output + result.errors).contains(text))
        #expect(result.terminationStatus == .exited(78))
    }
}
