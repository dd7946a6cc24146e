import CurlClient
import TestSupport
import Testing
import WeChatSimulator

/// Tests `wxkeeper-lab` itself.
@Suite struct LabTests {
    @Test func theDrillReportDetectsEveryKindOfViolation() async throws {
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

    @Test func demoCommandsWorkAndKillingTheDemoLeavesNoProcess() async throws {
        try await Sandbox.with { sandbox in
            // Setting TMPDIR puts the sandbox path in each child's command line, so we can find them later.
            let environment = ["TMPDIR": sandbox.path]
            let demo = try await sandbox.start("wxkeeper-lab", ["demo", "--port", "0"], environment: environment)
            try await demo.waitFor("Ctrl-C")

            let commands = demo.output.split(separator: "\n").filter { $0.hasPrefix("    ") }
            let output = try await ProcessResult(running: "sh", ["-e"], input: commands.joined(separator: "\n"))
                .checked()
            let tokens = output.matches(of: /"access_token":"(?<token>[^"]+)"/).map(\.token)
            try #require(tokens.count == 3)
            #expect(tokens[0] != tokens[1])
            #expect(output.contains(#""errcode":0"#))
            #expect(output.contains(/orders .* 45009/))
            #expect(output.contains(/campaign .*template\/send +[\d,]{3,}/))
            #expect(output.contains("10.0.3.22"))
            #expect(output.contains("echo: hello"))
            #expect(output.contains("The drill passed"))
            try await demo.waitFor("has exited")

            #expect(try await hasProcessMatching(sandbox.path))
            await demo.kill()
            try await eventually("its children are gone") { try await !hasProcessMatching(sandbox.path) }
        }
    }

    @Test func theDrillCommandPrintsStatisticsAndWritesAReport() async throws {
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

    @Test func theSimulatorExitsCleanlyWhileClientsAreConnecting() async throws {
        let connectAndKill = """
            port=$0 simulator=$1
            for count in {1..600}; do
                exec {socket}<>/dev/tcp/127.0.0.1/$port
                [ $count = 200 ] && kill $simulator
            done
            """
        try await Sandbox.with { sandbox in
            for _ in 1...5 {
                let port = try sandbox.port()
                let simulator = try await sandbox.start("wxkeeper-lab", ["simulate", "--listen", "127.0.0.1:\(port)"])
                try await simulator.waitFor("\(port)")

                try await ProcessResult(running: "bash", ["-c", connectAndKill, "\(port)", "\(simulator.processID)"])
                #expect(try await simulator.ended() == .exited(0))
            }
        }
    }

    @Test func theWorldsCommandPrintsTheFailingSeed() async throws {
        try await ProcessResult(running: "wxkeeper-lab", ["worlds", "3"]).checked()

        let broken = try await ProcessResult(
            running: "wxkeeper-lab",
            ["worlds", "100", "--without", "wait-for-open-call"]
        )
        #expect(broken.terminationStatus == .exited(1))
        #expect(broken.output.contains("seed "))
    }

    @Test(arguments: ["docs/reference/drill.md", "docs/zh/reference/drill.md"])
    func everyDrillIsDocumented(page: String) throws {
        let text = try readFile("\(repositoryPath)/\(page)")
        let names = Drill.all.map(\.name) + [StormDrill.name]
        let undocumented = names.filter { !text.contains("| `\($0)` |") }
        #expect(undocumented == [])
    }

    /// Passes the text on standard input, because grep would match its own command line otherwise.
    private func hasProcessMatching(_ text: String) async throws -> Bool {
        let search = try await ProcessResult(running: "sh", ["-c", "grep -lsFf - /proc/[0-9]*/cmdline"], input: text)
        return !search.output.isEmpty
    }
}
