import FoundationEssentials
import KeeperCore
import KeeperMessages
import TestSupport
import Testing
import WeChatSimulator

/// The folder that `deploy/scripts/install-sdks.sh` has filled.
let sdks = ProcessInfo.processInfo.environment["WXKEEPER_SDKS"]
let programs = repositoryPath + "/Tests/SDKTests/Programs"
let examples = repositoryPath + "/docs/examples"
let python = "\(sdks ?? "")/bin/python3"

/// Other people's programs, unmodified, against real nodes behind the shipped HAProxy and nginx configurations.
@Suite(.serialized, .enabled(if: sdks != nil, "run deploy/scripts/install-sdks.sh FOLDER and set WXKEEPER_SDKS=FOLDER"))
struct SDKTests {
    @Test func everyClientGetsTokensWhileTheLeaderIsKilledAndTheTokenDies() async throws {
        try await Cluster.with(.init { $0.balancers = [.haproxy, .nginx] }) { cluster in
            let app = cluster.plan.apps[0].id
            let libraries: [Caller.Language: [String]] = [
                .python: ["wechatpy", "werobot", "urllib", "curl", "chunked"], .php: ["example", "curl"],
                .java: ["example", "HttpClient"], .go: ["example"], .node: ["example", "http"],
            ]
            let callers = try await cluster.start(.tokens, with: libraries)
            let old = try await cluster.token(of: app)
            try await cluster.leader().kill()
            // The reports of the dead token reach a cluster without a leader.
            cluster.wechat.revoke(app)
            let new = try await cluster.token(of: app, after: old)
            try await cluster.mend()
            try await callers.advance(by: 2)
            try await cluster.stop(callers)

            for caller in callers { #expect(Set(caller.rounds) == ["ok \(old)", "ok \(new)"], "\(caller.name)") }
            #expect(cluster.issued == 2)
        }
    }

    @Test func wechatpyFollowsThePublishedKey() async throws {
        let plan = Cluster.Plan {
            ($0.nodes, $0.balancers, $0.apps) = (1, [.nginx], [.init("wxshop", settings: "publish: [wechatpy]")])
        }
        try await Cluster.with(plan) { cluster in
            let caller = try await cluster.start(.tokens, with: [.python: ["wechatpy-redis"]])[0]
            try await caller.process.waitFor("ok " + cluster.token(of: "wxshop"))
            try await caller.process.waitFor("ok " + cluster.replaceToken(of: "wxshop"))
        }
    }

    // MARK: Login

    private let loginClients: [Caller.Language: [String]] = [
        .python: ["wechatpy"], .php: ["curl", "stream"], .java: ["HttpURLConnection", "HttpClient"],
        .go: ["net/http"], .node: ["fetch"],
    ]

    /// The leader dies when WeChat has used up a code of every caller: a login is a GET, which many would resend.
    @Test func usersLogInWhileRedisAndTheLeaderAreKilledAndNoCodeIsSentTwice() async throws {
        try await Cluster.with(.init { $0.balancers = [.haproxy, .nginx] }) { cluster in
            let callers = try await cluster.start(.logins, with: loginClients)
            try await callers.advance(by: 3)
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.lostAnswer, endpoint: .session, node: leader.name))
            cluster.wechat.arm(SimulatedFault(.lostAnswer, endpoint: .userToken, node: leader.name))
            try await eventually("every caller waits for the leader", every: .milliseconds(50)) {
                let waiting = cluster.wechat.calls.count { $0.fault != nil && $0.result != nil && $0.end == nil }
                return waiting == callers.count
            }
            await cluster.redis.stop()
            await leader.kill()
            cluster.wechat.clearFaults()
            try await callers.advance(by: 40)
            try await cluster.stop(callers)

            #expect(cluster.wechat.repeatedCodes == [])
            for caller in callers {
                // The login that was in flight, and perhaps one that was written to a connection of the dead node.
                #expect((1...2).contains(caller.errors.count), "\(caller.name): \(caller.errors)")
                #expect(caller.errors.allSatisfy(isBadGateway), "\(caller.name): \(caller.errors)")
                #expect(Set(caller.rounds.suffix(30)) == ["ok user"], "\(caller.name)")
            }
            let rounds = callers.flatMap(\.rounds).count
            let errors = callers.flatMap(\.errors).count
            print("\(#function): \(callers.count) callers, \(rounds) rounds, \(errors) errors")
        }
    }

    @Test func usersLogInThroughNodesThatHaveNeitherRedisNorAToken() async throws {
        let plan = Cluster.Plan {
            $0.balancers = [.haproxy, .nginx]
            $0.startsNodes = false
        }
        try await Cluster.with(plan) { cluster in
            await cluster.redis.stop()
            cluster.wechat.arm(SimulatedFault(.status(500), endpoint: .stableToken))
            for node in cluster.nodes { try await node.start() }
            for front in cluster.fronts {
                try await eventually("the balancer finds a node") { await front.isOK("/livez") }
            }
            let callers = try await cluster.start(.logins, with: loginClients)
            try await callers.advance(by: 5)
            try await cluster.stop(callers)

            #expect(cluster.issued == 0)
            for caller in callers { #expect(Set(caller.rounds) == ["ok user"], "\(caller.name)") }
        }
    }

    // MARK: Messages through the gateway

    @Test func stoppingTheLeaderCostsNoMessageBehindHAProxy() async throws {
        let errors = try await sendMessages { cluster, _ in try await cluster.leader().stop() }
        for (name, errors) in errors {
            // nginx does not watch /readyz, so a call can reach the node just as it closes its port.
            let allowed = name.hasSuffix("nginx") ? 2 : 0
            #expect(errors.count <= allowed && errors.allSatisfy(isBadGateway), "\(name): \(errors)")
        }
    }

    /// Only the dead node knew whether WeChat got the calls in flight, so their senders must get an error.
    @Test(.enabled(if: isLongRun))
    func killingTheLeaderCostsOnlyTheMessagesInFlightOnIt() async throws {
        let errors = try await sendMessages { cluster, _ in try await cluster.leader().kill() }
        for (name, errors) in errors { #expect(errors.count <= 2 && errors.allSatisfy(isBadGateway), "\(name)") }
    }

    /// The worst moment for `kill -9`: any retry, by a balancer or an HTTP library, would deliver the message twice.
    @Test func aMessageIsNotResentWhenItsNodeIsKilledAfterDelivery() async throws {
        let errors = try await sendMessages { cluster, callers in
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.lostAnswer, endpoint: .message, node: leader.name))
            try await eventually("every sender waits for the leader", every: .milliseconds(200)) {
                cluster.wechat.calls.count { $0.fault != nil && $0.result == .accepted && $0.end == nil }
                    == callers.count
            }
            await leader.kill()
            cluster.wechat.clearFaults()
        }
        for (name, errors) in errors { #expect(!errors.isEmpty && errors.allSatisfy(isBadGateway), "\(name)") }
    }

    private func isBadGateway(_ error: String) -> Bool { error.contains("HTTP 502") || error.contains("HTTP 504") }

    /// Keeps every sender busy while `endLeader` runs, the tokens die and Redis is emptied; returns each one's errors.
    ///
    /// Expects that a confirmed message arrived exactly once and any other at most once. In a long run each sender
    /// sends at least 1000, without a pause.
    private func sendMessages(
        in test: String = #function,
        while endLeader: (Cluster, [Caller]) async throws -> Void
    ) async throws -> [String: [String]] {
        let plan = Cluster.Plan {
            ($0.apps, $0.balancers) = ([.init("wxshop"), .init("desk", .wecom)], [.haproxy, .nginx])
            $0.latency = .milliseconds(20)
        }
        let senders: [Caller.Language: [String]] = [
            .python: ["onepush", "wechatpy"], .php: ["curl", "stream"], .java: ["HttpURLConnection"],
            .go: ["net/http"], .node: ["fetch"],
        ]
        let third = isLongRun ? 333 : 5
        return try await Cluster.with(plan) { cluster in
            let callers = try await cluster.start(.messages, with: senders)
            try await callers.advance(by: third)
            try await endLeader(cluster, callers)
            for app in plan.apps { cluster.wechat.revoke(app.id) }
            try await callers.advance(by: third)
            try await cluster.mend()
            try await cluster.redis.run("FLUSHALL")
            try await callers.advance(by: third)
            try await eventually("Redis is filled again", every: .milliseconds(200)) {
                try await cluster.redis.run("EXISTS", cluster.redisKey("tok:wxshop")) == "1"
            }
            try await cluster.stop(callers)

            let delivered = cluster.wechat.messages
            #expect(delivered.filter { $0.value > 1 } == [:])
            for caller in callers {
                let confirmed = zip(1..., caller.rounds).filter { $1.hasPrefix("ok") }.map {
                    "\(caller.name) 消息 \($0.0)"
                }
                #expect(confirmed.filter { delivered[$0] == nil } == [])
            }
            let (sent, failed) = (callers.flatMap(\.rounds).count, callers.flatMap(\.errors).count)
            print("\(test): \(callers.count) senders, \(sent) sent, \(delivered.count) delivered, \(failed) errors")
            return Dictionary(uniqueKeysWithValues: callers.map { ($0.name, $0.errors) })
        }
    }
}
