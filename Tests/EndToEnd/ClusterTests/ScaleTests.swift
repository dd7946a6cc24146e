import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Time and memory benchmarks with many apps.
///
/// Run them with `make bench`, which uses a release build.
@Suite(.serialized, .enabled(if: isBenchmarkRun)) struct ScaleTests {
    @Test func newTokenReachesEveryNodeWithinTenMilliseconds() async throws {
        try await Cluster.with(plan(apps: 500)) { cluster in
            try await cluster.startNodes()
            try await cluster.recover()
            let leader = try await cluster.leader()

            var delays: [Duration] = []
            for app in cluster.plan.apps {
                try await Task.sleep(for: .milliseconds(20))
                delays.append(try await measurePropagation(of: app.id, from: leader, in: cluster))
            }

            delays.sort()
            let median = delays[delays.count / 2]
            let p99 = delays[delays.count * 99 / 100 - 1]
            print("propagation of \(delays.count) tokens: median \(median.inSeconds) s, p99 \(p99.inSeconds) s")
            #expect(p99 <= .milliseconds(10))
        }
    }

    @Test func tenThousandAppsStartInTimeAndFitInAHundredMegabytes() async throws {
        let appCount = 10_000
        let latency = Duration.milliseconds(300)

        try await Cluster.with(plan(apps: appCount)) { cluster in
            cluster.wechat.arm(SimulatedFault(.delay, delayBefore: latency))
            let start = ContinuousClock.now
            try await cluster.nodes.concurrentMap { try await $0.start() }
            for node in cluster.nodes {
                try await eventually("every app has a token", within: .seconds(300), every: .milliseconds(250)) {
                    try await node.http.get("/health").text.contains("\"healthy\":\(appCount)")
                }
            }
            let elapsed = ContinuousClock.now - start
            let minimum = latency * appCount / Schedule.maxConcurrentSteps
            print("cold start: \(elapsed.milliseconds) ms, \(Int(elapsed / minimum * 100)) % of the minimum")
            #expect(elapsed / minimum <= 1.1)

            let readRandomApps = """
                request = function()
                    return wrk.format(nil, '/token?appid=wx' .. math.random(\(appCount)))
                end
                """
            let script = try cluster.sandbox.write(readRandomApps, to: "reads.lua")
            for node in cluster.nodes {
                let process = try #require(node.process)
                let atRest = try await process.megabytes()
                try await wrk(["-c64", "-d5", "-s", script, node.http.url], key: cluster.plan.key)

                let busy = try await process.megabytes()
                let heap = try await process.megabytes("RssAnon")
                print("node \(node.name): \(Int(atRest)) MB at rest, \(Int(busy)) after reads, \(Int(heap)) anonymous")
                #expect(busy <= 100)
            }
        }
    }

    @Test func aChangeTakesUnderASecondWithTenThousandAppsAndAThousandClients() async throws {
        try await Cluster.with(plan(apps: 10_000)) { cluster in
            try await cluster.nodes.concurrentMap { try await $0.start() }
            try await cluster.token(of: "wx1")

            var delays: [Duration] = []
            for number in 1...1000 {
                let admin = cluster.admin(number % cluster.nodes.count)
                let start = ContinuousClock.now
                let response = try await admin.send("PUT", "/admin/clients/c\(number)", json: #"{"apps":"all"}"#)
                delays.append(.now - start)
                #expect(response["pending"] == "[]")
            }

            let slowest = try #require(delays.suffix(100).max())
            print("the slowest of the last 100 changes: \(slowest.milliseconds) ms")
            #expect(slowest < .seconds(1))
            for node in cluster.nodes {
                let megabytes = try await #require(node.process).megabytes()
                print("node \(node.name): \(Int(megabytes)) MB")
                #expect(megabytes <= 100)
            }
        }
    }

    @Test func memoryDoesNotGrowWithTheNumberOfProcessors() async throws {
        var plan = plan(apps: 1)
        plan.arguments = ["--event-loops", "64"]

        try await Cluster.with(plan) { cluster in
            let node = cluster.nodes[0]
            try await node.start()
            try await cluster.token(of: "wx1")
            try await wrk(["-c256", "-d3", node.http.url + "/token?appid=wx1"], key: plan.key)

            let process = try #require(node.process)
            let megabytes = try await process.megabytes()
            print("64 event loops: \(Int(megabytes)) MB after reads")
            #expect(megabytes <= 60)
        }
    }

    /// Returns a plan with apps named wx1, wx2 and so on.
    ///
    /// The caller must start the nodes.
    private func plan(apps count: Int) -> ClusterPlan {
        var plan = ClusterPlan()
        plan.apps = (1...count).map { LabApp("wx\($0)") }
        plan.startsNodes = false
        return plan
    }

    /// Measures the time from WeChat's response until every follower serves the token.
    ///
    /// The result includes two HTTP round trips.
    private func measurePropagation(
        of app: String,
        from leader: LabNode,
        in cluster: Cluster
    ) async throws -> Duration {
        try await leader.http.forceRefresh(app)
        let call = try #require(cluster.wechat.calls.last { $0.app == app && $0.isForced })

        let followers = cluster.nodes.filter { $0 !== leader }
        try await followers.concurrentMap { node in
            try await eventually("it arrives", every: .zero) { await node.http.token(of: app) == call.credential }
        }
        return cluster.wechat.now - (call.end ?? call.start)
    }

    /// Runs wrk on one thread, and expects every read to succeed.
    private func wrk(_ arguments: [String], key: String) async throws {
        let options = ["-t1", "-H", "Authorization: Bearer \(key)"]
        let summary = try await ProcessResult(running: "wrk", options + arguments).checked()
        #expect(!summary.contains("Non-2xx"))
    }
}
