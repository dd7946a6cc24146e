import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Runs unmodified third-party clients against real nodes behind the shipped HAProxy and nginx configurations.
///
/// The tests in other files extend this suite so that they are serialized too.
@Suite(.throttled, .serialized, .needsSDKs)
struct SDKTests {
    // MARK: Tokens

    private let tokenClients: [SDKCaller.Language: [String]] = [
        .python: ["wechatpy", "werobot", "urllib", "curl", "chunked"],
        .php: ["example", "curl"],
        .java: ["example", "HttpClient"],
        .go: ["example"],
        .node: ["example", "http"],
    ]

    @Test func `every client gets tokens while the leader is killed and the token is revoked`() async throws {
        try await Cluster.with(planWithBothBalancers()) { cluster in
            let app = cluster.plan.apps[0].id
            let callers = try await cluster.start(.tokens, with: tokenClients)
            let oldToken = try await cluster.token(of: app)

            // The callers report the revoked token while the cluster has no leader.
            try await cluster.leader().kill()
            cluster.wechat.revoke(app)
            let newToken = try await cluster.token(of: app, after: oldToken)

            try await cluster.recover()
            try await callers.advance(by: 2)
            try await cluster.stop(callers)

            for caller in callers {
                #expect(Set(caller.rounds) == ["ok \(oldToken)", "ok \(newToken)"], "\(caller.name)")
            }
            #expect(cluster.issuedTokens == 2)
        }
    }

    @Test func `wechatpy reads the current token from the published key`() async throws {
        var plan = ClusterPlan()
        plan.nodes = 1
        plan.balancers = [.nginx]
        plan.apps = [LabApp("wxshop", settings: "publish: [wechatpy]")]

        try await Cluster.with(plan) { cluster in
            let caller = try await cluster.start(.tokens, with: [.python: ["wechatpy-redis"]])[0]
            let oldToken = try await cluster.token(of: "wxshop")
            try await caller.process.waitFor("ok \(oldToken)")

            let newToken = try await cluster.replaceToken(of: "wxshop")
            try await caller.process.waitFor("ok \(newToken)")
        }
    }

    @Test(arguments: [TokenType.classic, .stable])
    func `wechatpy loses no call to a revoked token if only its token URL is changed`(type: TokenType) async throws {
        var plan = ClusterPlan()
        plan.apps = [LabApp("wxshop", type)]
        plan.watch = .seconds(3600)
        // wechatpy retries without a pause until its stack overflows, so the latency sets how long it keeps asking.
        plan.latency = .milliseconds(20)

        try await Cluster.with(plan) { cluster in
            let environment = [
                "URL": try await cluster.followers()[0].http.url,
                "KEY": plan.key,
                "APPID": "wxshop",
                "WECHAT": cluster.wechat.url,
                "REVOKED": try await cluster.token(of: "wxshop"),
            ]
            cluster.wechat.revoke("wxshop")

            let script = SDKPaths.programs + "/token_url.py"
            try await ProcessResult(running: SDKPaths.python, ["-B", script], environment: environment).checked()
            #expect(cluster.wechat.messages == ["hello": 1])
        }
    }

    // MARK: Login

    private let loginClients: [SDKCaller.Language: [String]] = [
        .python: ["wechatpy"],
        .php: ["curl", "stream"],
        .java: ["HttpURLConnection", "HttpClient"],
        .go: ["net/http"],
        .node: ["fetch"],
    ]

    /// Kills the leader after WeChat has consumed a code from every caller, since many clients retry a failed GET.
    @Test func `users log in while Redis and the leader are killed, and no code is sent twice`() async throws {
        try await Cluster.with(planWithBothBalancers()) { cluster in
            let callers = try await cluster.start(.logins, with: loginClients)
            try await callers.advance(by: 3)

            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.lostResponse, endpoint: .session, node: leader.name))
            cluster.wechat.arm(SimulatedFault(.lostResponse, endpoint: .userToken, node: leader.name))
            try await eventually("every caller waits for the leader", every: .milliseconds(50)) {
                cluster.wechat.callsWithLostResponses.count == callers.count
            }
            await cluster.redis.stop()
            await leader.kill()
            cluster.wechat.clearFaults()

            try await callers.advance(by: 40)
            try await cluster.stop(callers)

            #expect(cluster.wechat.repeatedCodes == [])
            for caller in callers {
                // The in-flight login fails. One more may fail on a stale connection to the dead node.
                #expect((1...2).contains(caller.errors.count), "\(caller.name): \(caller.errors)")
                #expect(caller.errorsNotFromBalancer == [], "\(caller.name)")
                #expect(Set(caller.rounds.suffix(30)) == ["ok user"], "\(caller.name)")
            }
            let rounds = callers.flatMap(\.rounds).count
            let errors = callers.flatMap(\.errors).count
            print("\(#function): \(callers.count) callers, \(rounds) rounds, \(errors) errors")
        }
    }

    @Test func `users log in through nodes that have neither Redis nor a token`() async throws {
        var plan = planWithBothBalancers()
        plan.startsNodes = false

        try await Cluster.with(plan) { cluster in
            await cluster.redis.stop()
            cluster.wechat.arm(SimulatedFault(.status(500), endpoint: .stableToken))
            for node in cluster.nodes {
                try await node.start()
            }
            for front in cluster.fronts {
                try await eventually("the balancer finds a node") { await front.isOK("/livez") }
            }

            let callers = try await cluster.start(.logins, with: loginClients)
            try await callers.advance(by: 5)
            try await cluster.stop(callers)

            #expect(cluster.issuedTokens == 0)
            for caller in callers {
                #expect(Set(caller.rounds) == ["ok user"], "\(caller.name)")
            }
        }
    }

    // MARK: Messages through the gateway

    private let messageClients: [SDKCaller.Language: [String]] = [
        .python: ["onepush", "wechatpy"],
        .php: ["curl", "stream"],
        .java: ["HttpURLConnection"],
        .go: ["net/http"],
        .node: ["fetch"],
    ]

    @Test func `wechatpy replaces an invalid pass once`() async throws {
        var plan = ClusterPlan()
        plan.nodes = 1
        plan.apps = [LabApp("wxshop")]

        try await Cluster.with(plan) { cluster in
            let url = try await cluster.leader().http.url
            let environment = ["URL": url, "KEY": plan.callerKey, "APPID": "wxshop", "PYTHONPATH": SDKPaths.examples]
            let script = SDKPaths.programs + "/invalid_pass.py"
            try await ProcessResult(running: SDKPaths.python, ["-B", script], environment: environment).checked()

            #expect(cluster.wechat.calls.count { $0.endpoint == .message } == 1)
            #expect(cluster.wechat.calls.count { $0.endpoint == .upload } == 1)
        }
    }

    @Test func `no message fails behind HAProxy when the leader stops`() async throws {
        try await sendMessages { cluster, _ in
            try await cluster.leader().stop()
        } check: { sender in
            // nginx does not watch /readyz, so a call can reach the node just as it closes its port.
            let maxErrors = sender.balancer == .nginx ? 2 : 0
            #expect(sender.errors.count <= maxErrors, "\(sender.name): \(sender.errors)")
        }
    }

    /// The outcome of in-flight calls is lost with the node, so their senders must get an error.
    @Test(.enabled(if: isLongRun, "needs --long"))
    func `killing the leader fails only its in-flight messages`() async throws {
        try await sendMessages { cluster, _ in
            try await cluster.leader().kill()
        } check: { sender in
            #expect(sender.errors.count <= 2, "\(sender.name)")
        }
    }

    /// Kills the node after delivery, when any retry by a balancer or HTTP library would duplicate the message.
    @Test func `a message is not resent when its node is killed after delivery`() async throws {
        try await sendMessages { cluster, senders in
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.lostResponse, endpoint: .message, node: leader.name))
            try await eventually("every sender waits for the leader", every: .milliseconds(200)) {
                let delivered = cluster.wechat.callsWithLostResponses.filter { $0.result == .accepted }
                return delivered.count == senders.count
            }
            await leader.kill()
            cluster.wechat.clearFaults()
        } check: { sender in
            #expect(!sender.errors.isEmpty, "\(sender.name)")
        }
    }

    /// Sends messages while `endLeader` runs, the tokens are revoked and Redis is flushed, then checks each sender.
    ///
    /// Confirmed messages must arrive exactly once, and all others at most once. Every error must be a 502 or 504. In
    /// long-run mode, each sender sends at least 1,000 messages back to back.
    private func sendMessages(
        in test: String = #function,
        while endLeader: (Cluster, [SDKCaller]) async throws -> Void,
        check: (SDKCaller) -> Void
    ) async throws {
        var plan = planWithBothBalancers()
        plan.apps = [LabApp("wxshop"), LabApp("desk", .wecom)]
        plan.latency = .milliseconds(20)
        let roundsPerPhase = isLongRun ? 333 : 5

        try await Cluster.with(plan) { cluster in
            let senders = try await cluster.start(.messages, with: messageClients)
            try await senders.advance(by: roundsPerPhase)

            try await endLeader(cluster, senders)
            for app in plan.apps {
                cluster.wechat.revoke(app.id)
            }
            try await senders.advance(by: roundsPerPhase)

            try await cluster.recover()
            try await cluster.redis.run("FLUSHALL")
            try await senders.advance(by: roundsPerPhase)
            try await eventually("the token is back in Redis", every: .milliseconds(200)) {
                try await cluster.redis.run("EXISTS", cluster.redisKey("tok:wxshop")) == "1"
            }
            try await cluster.stop(senders)

            let deliveries = cluster.wechat.messages
            let duplicates = deliveries.filter { _, count in count > 1 }
            #expect(duplicates == [:])
            for sender in senders {
                let lost = sender.confirmedMessages.filter { deliveries[$0] == nil }
                #expect(lost == [])
                #expect(sender.errorsNotFromBalancer == [], "\(sender.name)")
                check(sender)
            }
            let sent = senders.flatMap(\.rounds).count
            let failed = senders.flatMap(\.errors).count
            print("\(test): \(senders.count) senders, \(sent) sent, \(deliveries.count) delivered, \(failed) errors")
        }
    }

    private func planWithBothBalancers() -> ClusterPlan {
        ClusterPlan { $0.balancers = [.haproxy, .nginx] }
    }
}

extension SimulatorServer {
    /// The calls that have taken effect, but whose responses a fault is withholding.
    fileprivate var callsWithLostResponses: [SimulatedCall] {
        calls.filter { $0.fault != nil && $0.result != nil && $0.end == nil }
    }
}
