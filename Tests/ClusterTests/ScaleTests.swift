import Basics
import CurlClient
import FoundationEssentials
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Measurements, which need a quiet machine and a release build: name its `wxkeeper` in `WXKEEPER_PROGRAM`.
@Suite(.serialized, .enabled(if: isLongRun)) struct ScaleTests {
    private let program = ProcessInfo.processInfo.environment["WXKEEPER_PROGRAM"] ?? "wxkeeper"

    /// From WeChat's answer until a caller has read the token from every node, so it includes two round trips.
    @Test func newTokenReachesEveryNodeWithinTenMilliseconds() async throws {
        try await Cluster.with(plan(apps: 500)) { cluster in
            for node in cluster.nodes { try await node.start(program) }
            try await cluster.mend()
            let leader = try await cluster.leader()
            var delays: [Double] = []
            for app in cluster.plan.apps.map(\.id) {
                try await Task.sleep(for: .milliseconds(20))
                try await leader.http.order(app)
                let call = try #require(cluster.wechat.calls.last { $0.app == app && $0.isForced })
                try await cluster.nodes.filter { $0 !== leader }.concurrentMap { node in
                    try await eventually("it arrives", every: .zero) {
                        await node.http.token(of: app) == call.credential
                    }
                }
                delays.append(Double(Int((cluster.wechat.now - (call.end ?? call.start)).inSeconds * 10_000)) / 10)
            }
            delays.sort()
            let p99 = delays[delays.count * 99 / 100 - 1]
            print("propagation of \(delays.count) tokens: median \(delays[delays.count / 2]) ms, p99 \(p99) ms")
            #expect(p99 <= 10)
        }
    }

    @Test func tenThousandAppsStartInTimeAndFitInSixtyMegabytes() async throws {
        let (count, latency) = (10_000, Duration.milliseconds(300))
        try await Cluster.with(plan(apps: count)) { [program] cluster in
            cluster.wechat.arm(SimulatedFault(.delay, delayBefore: latency))
            let start = ContinuousClock.now
            try await cluster.nodes.concurrentMap { try await $0.start(program) }
            for node in cluster.nodes {
                try await eventually("every app has a token", within: .seconds(300), every: .milliseconds(250)) {
                    try await node.http.get("/health").text.contains("\"well\":\(count)")
                }
            }
            let (time, minimum) = (ContinuousClock.now - start, latency * count / Schedule.mostCalls)
            print("cold start: \(time.milliseconds) ms, \(Int(time / minimum * 100)) % of the minimum")
            #expect(time / minimum <= 1.1)

            let lua = "request = function() return wrk.format(nil, '/token?appid=wx' .. math.random(\(count))) end"
            let load = ["-t1", "-c64", "-d5", "-s", try cluster.sandbox.write(lua, to: "reads.lua")]
            for node in cluster.nodes {
                let process = try #require(node.process)
                let atRest = try await process.megabytes()
                let wrk = try await Finished(
                    running: "wrk",
                    load + ["-H", "Authorization: Bearer \(cluster.plan.key)", node.http.url]
                )
                #expect(try !wrk.checked().contains("Non-2xx"))
                let (busy, heap) = try await (process.megabytes(), process.megabytes("RssAnon"))
                print(
                    "node \(node.name): \(Int(atRest)) MB at rest, \(Int(busy)) MB after reads (\(Int(heap)) MB anonymous)"
                )
                #expect(busy <= 60)
            }
        }
    }

    @Test func memoryDoesNotGrowWithTheNumberOfProcessors() async throws {
        var plan = plan(apps: 1)
        plan.arguments = ["--event-loops", "64"]
        try await Cluster.with(plan) { cluster in
            try await cluster.nodes[0].start(program)
            try await cluster.token(of: "wx1")
            let load = [
                "-t1", "-c256", "-d3", "-H", "Authorization: Bearer \(plan.key)",
                cluster.front.url + "/token?appid=wx1",
            ]
            try await Finished(running: "wrk", load).checked()
            let memory = try await #require(cluster.nodes[0].process).megabytes()
            print("64 event loops: \(Int(memory)) MB after reads")
            #expect(memory <= 60)
        }
    }

    private func plan(apps count: Int) -> Cluster.Plan {
        Cluster.Plan { ($0.apps, $0.startsNodes) = ((1...count).map { .init("wx\($0)") }, false) }
    }
}
