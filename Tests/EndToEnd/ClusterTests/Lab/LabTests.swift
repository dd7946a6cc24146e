import CurlClient
import TestSupport
import Testing
import WeChatSimulator

/// Tests `wxkeeper-lab` itself.
@Suite(.throttled) struct LabTests {
    @Test func `the drill report detects every kind of violation`() async throws {
        let other = LabApp("wxother")
        var plan = ClusterPlan()
        plan.apps.append(other)
        plan.nodes = 1
        plan.watch = .zero

        try await Cluster.with(plan) { cluster in
            var wechatClient = cluster.front
            wechatClient.port = cluster.wechat.port
            let fetch = "/cgi-bin/token?grant_type=client_credential&appid=\(stable)&secret=\(plan.apps[0].secret)"
            let calls = Recorder.Calls(app: other.id, perSecond: 5)

            let recording = await Recorder.record(cluster, readsPerSecond: 20, calls: calls) { [wechatClient] _ in
                // Deliver the first message twice, and make WeChat drop a later one but report success.
                try await eventually("the first call is done") { cluster.wechat.messages["call 1"] != nil }
                let send = "/cgi-bin/message/send?access_token=\(try await cluster.token(of: other.id))"
                try await wechatClient.send("POST", send, json: #"{"text":{"content":"call 1"}}"#)
                cluster.wechat.arm(SimulatedFault(.error(0), endpoint: .message, times: 1))

                // The node keeps serving a revoked token while two slow fetches overlap.
                cluster.wechat.revoke(stable)
                cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, delayAfter: .seconds(10)))
                try await (1...2).concurrentMap { _ in try await wechatClient.get(fetch) }

                await cluster.nodes[0].kill()
                try await Task.sleep(for: .seconds(1))
            }

            // This drill allows one rotation, so the second counts as a violation.
            let drill = try #require(Drill.all.first { $0.expectedRotations == 1 })
            let result = DrillResult(drill, runs: [recording])
            let page = DrillReport([result], options: Drill.Options()).html
            #expect(page.contains("0 of 1 drills"))
            #expect(page.contains("reads failed"))
            #expect(page.contains("a dead token was"))
            #expect(page.contains("overlapping calls: 1"))
            #expect(page.contains("unnecessary rotations: 1"))
            #expect(page.contains("gateway calls executed twice: 1"))
            #expect(page.contains("contradicts what WeChat did: 1"))
            #expect(page.contains("rejected before sending"))
            #expect(page.contains("1 次网关调用被重复执行"))
        }
    }

    @Test func `the drill command prints statistics and writes a report`() async throws {
        try await Sandbox.with { sandbox in
            let report = sandbox.path + "/report.html"
            let arguments = [
                "drill", "rolling-restart", "--rate", "20", "--long-timeouts", "--json", "--report", report,
            ]
            let output = try await ProcessResult(running: "wxkeeper-lab", arguments).checked()

            #expect(output.contains(#""failed_reads":0"#))
            #expect(output.contains(/"calls_succeeded":[1-9]/))
            #expect(try readFile(report).contains("<svg"))
        }
    }

    @Test func `the simulator exits cleanly while clients are connecting`() async throws {
        try await Sandbox.with { sandbox in
            for _ in 1...5 {
                let port = try sandbox.port()
                let simulator = try await sandbox.start("wxkeeper-lab", ["simulate", "--listen", "127.0.0.1:\(port)"])
                try await simulator.waitFor("\(port)")

                let script = TestProgram.path("connect_and_kill.sh")
                try await ProcessResult(running: script, ["\(port)", "\(simulator.processID)"])
                #expect(try await simulator.ended() == .exited(0))
            }
        }
    }

    @Test func `the worlds command prints the failing seed`() async throws {
        try await ProcessResult(running: "wxkeeper-lab", ["worlds", "3"]).checked()

        let broken = try await ProcessResult(
            running: "wxkeeper-lab",
            ["worlds", "100", "--without", "wait-for-open-call"]
        )
        #expect(broken.terminationStatus == .exited(1))
        #expect(broken.output.contains("seed "))
    }

    @Test(arguments: ["docs/internals/laboratory.md", "docs/zh/internals/laboratory.md"])
    func `every drill is documented`(page: String) throws {
        let text = try readFile("\(repositoryPath)/\(page)")
        let names = Drill.all.map(\.name) + [StormDrill.name]
        let undocumented = names.filter { !text.contains("| `\($0)` |") }
        #expect(undocumented == [])
    }
}
