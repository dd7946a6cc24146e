import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// What wxkeeper is for, tested with three real nodes, a real Redis and a simulated WeChat.
@Suite(.throttled) struct AcceptanceTests {
    private let apps = [LabApp(stable), LabApp(classic, .classic)]

    @Test func `nodes that start together elect one leader`() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try await cluster.nodes.concurrentMap { try await $0.start() }
            try await cluster.token(of: stable)

            let statuses = try await cluster.nodes.concurrentMap { try await $0.http.get("/leader").status }
            #expect(statuses.sorted() == [200, 503, 503])
            #expect(cluster.terms == 1)
        }
    }

    @Test func `only the leader fetches, and it renews on schedule while the old token is served`() async throws {
        let lifetime = Duration.seconds(40)
        try await withCluster {
            $0.apps = apps
            $0.lifetime = lifetime
            $0.overlap = lifetime / 4
        } do: { cluster in
            let leader = try await cluster.leader()
            // WeChat is slow, so that many reads arrive during each renewal.
            cluster.wechat.arm(SimulatedFault(.delay, delayAfter: .seconds(1)))

            let recording = await Recorder.record(cluster, readsPerSecond: 10) { _ in
                for app in apps {
                    try await eventually("\(app.id) is renewed") { cluster.issueTimes(of: app.id).count > 1 }
                    try await cluster.token(of: app.id)
                }
            }

            #expect(recording.violations(expectedRotations: .max, maxDeadTime: .zero) == [])
            for app in apps {
                let times = cluster.issueTimes(of: app.id)
                try #require(times.count > 1)
                #expect((lifetime / 3..<lifetime).contains(times[1] - times[0]))
                #expect(Set(cluster.fetches(of: app.id).map(\.node)) == [leader.name])
            }
        }
    }

    @Test func `a token works for its whole expires_in, through three renewals and a killed leader`() async throws {
        try await withCluster {
            $0.apps = apps
            $0.balancers = [.haproxy]
            $0.leaseTTL = .seconds(3)
            $0.lifetime = .seconds(36)
            $0.overlap = .seconds(12)
        } do: { cluster in
            async let rejectedCalls = apps.concurrentMap { try await runCachingProgram(for: $0.id, in: cluster) }

            // Kill the leader between two renewals, because the repeat of an interrupted call is not a planned one.
            try await cluster.token(of: classic, after: cluster.token(of: classic))
            try await cluster.leader().kill()

            #expect(try await rejectedCalls == [0, 0])
        }
    }

    @Test func `one report each is enough for many callers at followers, and they cause one fetch`() async throws {
        try await withCluster {
            $0.apps = apps
            $0.watch = .zero
        } do: { cluster in
            let leader = try await cluster.leader()
            let followers = try await cluster.followers()

            for app in apps.map(\.id) {
                let revoked = try await cluster.token(of: app)
                let earlierFetches = cluster.fetches(of: app).count
                #expect(try await leader.http.report(revoked, of: app)["still_valid"] == "true")
                cluster.wechat.revoke(app)

                let responses = try await (0..<30).concurrentMap { number in
                    try await followers[number % 2].http.report(revoked, of: app)
                }
                #expect(responses.allSatisfy { cluster.wechat.isAlive($0["access_token"] ?? "") })
                #expect(cluster.fetches(of: app).dropFirst(earlierFetches).map(\.node) == [leader.name])
            }

            // Each app's first token and its replacement are logged once, however many callers waited.
            let loggedTokens = { cluster.nodes.map(\.log).joined().ranges(of: "token.fingerprint").count }
            try await eventually("the fetches are logged") { loggedTokens() >= 4 }
            #expect(loggedTokens() == 4)
        }
    }

    @Test(arguments: [SimulatedFault.Kind.status(502), .resetBefore, .error(-1), .hang])
    func `a follower gets the tokens if only the leader's fetches fail`(failure: SimulatedFault.Kind) async throws {
        try await withCluster {
            $0.apps = apps
        } do: { cluster in
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(failure, endpoint: .token, node: leader.name))
            cluster.wechat.arm(SimulatedFault(failure, endpoint: .stableToken, node: leader.name))

            try await apps.map(\.id).concurrentMap { app in
                let revoked = try await cluster.token(of: app)
                cluster.wechat.revoke(app)
                try await leader.http.report(revoked, of: app)
                try await cluster.token(of: app, after: revoked)
            }
            #expect(cluster.terms == 2)
        }
    }

    @Test func `reads through HAProxy survive a killed leader, and its successor fetches`() async throws {
        try await withCluster {
            $0.apps = apps
            $0.balancers = [.haproxy]
            $0.leaseTTL = .seconds(3)
        } do: { cluster in
            let leader = try await cluster.leader()
            await cluster.expectNoClientImpact(rotations: 1) {
                await leader.kill()
                try await cluster.leader(after: leader)
                try await cluster.replaceToken(of: classic)
            }
        }
    }

    @Test func `the health check tells the truth about tokens, the leader and Redis`() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            cluster.wechat.arm(SimulatedFault(.error(-1)))
            try await cluster.startNodes()
            try await cluster.waitUntilAllNodesShow("no-valid-token", at: "/health")
            #expect(try await cluster.front.get("/health").status == 503)

            cluster.wechat.clearFaults()
            try await cluster.waitUntilAllNodesShow(#""ready":true"#, at: "/health")
            let leader = try await cluster.leader()
            for node in cluster.nodes {
                let health = try await node.http.get("/health")
                #expect(await node.http.token(of: stable) != nil)
                #expect(health["leader"] == leader.name)
                #expect(health["role"] == (node === leader ? "leader" : "follower"))
                #expect(health["stale"] == "false")
            }

            await cluster.redis.stop()
            try await cluster.waitUntilAllNodesShow(#""stale":true"#, at: "/health")
            #expect(try await cluster.front.get("/health")["redis"] == "unreachable")
            #expect(try await cluster.front.get("/health").status == 200)
        }
    }
}

/// Acts as a program that caches each token for all of its `expires_in` and never reports one.
///
/// - Returns: How many of its calls WeChat has rejected by the time that it gets its fourth token.
private func runCachingProgram(for app: String, in cluster: Cluster) async throws -> Int {
    var tokens: Set<String> = []
    var rejectedCalls = 0
    try await eventually("the program has outlived three tokens of \(app)", within: .seconds(300)) {
        let askedAt = ContinuousClock.now
        let response = try await cluster.front.get("/token?appid=\(app)")
        let token = try #require(response["access_token"])
        let expiresIn = try #require(response["expires_in"].flatMap { Int($0) })
        tokens.insert(token)
        if tokens.count > 3 { return true }

        let expiry = askedAt + .seconds(expiresIn)
        while .now < expiry {
            // This process may stall, so look at the clock again after the call.
            if !cluster.wechat.isAlive(token), .now < expiry {
                rejectedCalls += 1
            }
            try await Task.sleep(for: .milliseconds(100))
        }
        return false
    }
    return rejectedCalls
}

extension Cluster {
    /// Every request for an app's token, including those to which WeChat returned the same stable token again.
    fileprivate func fetches(of app: String) -> [SimulatedCall] {
        wechat.calls.filter { $0.app == app && [.token, .stableToken].contains($0.endpoint) }
    }

    fileprivate func issueTimes(of app: String) -> [Instant] {
        fetches(of: app).filter { $0.result == .issued }.map(\.start)
    }
}
