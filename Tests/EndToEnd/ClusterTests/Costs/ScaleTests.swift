import Basics
import CurlClient
import TestSupport
import Testing

/// Checks that time and memory stay bounded as apps, clients and processors are added.
@Suite(.exclusive, .serialized, .enabled(if: isCostRun)) struct ScaleTests {
    @Test func `a change takes under a second with ten thousand apps and a thousand clients`() async throws {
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

            let median = delays.suffix(100).sorted()[50]
            print("the median of the last 100 changes: \(median.milliseconds) ms")
            #expect(median < .seconds(1))
            for node in cluster.nodes {
                let megabytes = try await #require(node.process).megabytes()
                print("node \(node.name): \(Int(megabytes)) MB")
                #expect(megabytes <= 100)
            }
        }
    }

    @Test func `memory does not grow with the number of processors`() async throws {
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

    /// Runs wrk on one thread, and expects every read to succeed.
    private func wrk(_ arguments: [String], key: String) async throws {
        let options = ["-t1", "-H", "Authorization: Bearer \(key)"]
        let summary = try await ProcessResult(running: "wrk", options + arguments).checked()
        #expect(!summary.contains("Non-2xx"))
    }
}
