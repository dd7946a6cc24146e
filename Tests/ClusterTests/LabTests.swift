import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// The laboratory itself.
@Suite(.serialized) struct LabTests {
    @Test func judgeFindsEveryKindOfViolation() async throws {
        try await Cluster.with(.init { ($0.nodes, $0.watch) = (1, .zero) }) { cluster in
            var wechat = cluster.front
            wechat.port = cluster.wechat.port
            let fetch =
                "/cgi-bin/token?grant_type=client_credential&appid=\(stable)&secret=\(cluster.plan.apps[0].secret)"
            let recording = await Recorder.record(cluster, readsPerSecond: 20) { [wechat] _ in
                cluster.wechat.revoke(stable)
                cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, delayAfter: .seconds(10)))
                try await (1...2).concurrentMap { _ in try await wechat.get(fetch) }
                await cluster.nodes[0].kill()
                try await Task.sleep(for: .seconds(1))
            }
            let page = Report.html([(Drill.all[0], [recording])], options: Drill.Options())
            for text in [
                "0 of 1 drills", "reads failed", "a dead token was", "overlapping calls: 1", "needless rotations: 1",
            ] {
                #expect(page.contains(text))
            }
        }
    }

    @Test func demoCommandsWorkAndKillingTheDemoLeavesNoProcess() async throws {
        try await Sandbox.with { sandbox in
            let demo = try await sandbox.start(
                "wxkeeper-lab",
                ["demo", "--port", "0"],
                environment: ["TMPDIR": sandbox.path]
            )
            try await demo.waitFor("Ctrl-C")
            let commands = demo.output.split(separator: "\n").filter { $0.hasPrefix("    ") }.joined(separator: "\n")
            let output = try await Finished(running: "sh", ["-e"], input: commands).checked()
            let tokens = output.matches(of: /"access_token":"([^"]+)"/).map(\.1)
            #expect(tokens.count == 3 && tokens[0] != tokens[1])
            #expect(output.contains(#""errcode":0"#))
            try await demo.waitFor("has ended")

            func hasProcesses() async throws -> Bool {
                let search = ["-c", "grep -lsFf - /proc/[0-9]*/cmdline"]
                return try await !Finished(running: "sh", search, input: sandbox.path).output.isEmpty
            }
            #expect(try await hasProcesses())
            await demo.kill()
            try await eventually("its children are gone") { try await !hasProcesses() }
        }
    }

    @Test func drillCommandPrintsFiguresAndWritesAReport() async throws {
        try await Sandbox.with { sandbox in
            let report = sandbox.path + "/report.html"
            let drill = try await Finished(
                running: "wxkeeper-lab",
                ["drill", "rolling-restart", "--rate", "20", "--patient", "--json", "--report", report]
            )
            #expect(try drill.checked().contains(#""failed_reads":0"#))
            #expect(try readFile(report).contains("<svg"))
        }
    }

    @Test func simulatorEndsCleanlyWhileCallersConnect() async throws {
        try await Sandbox.with { sandbox in
            for _ in 1...5 {
                let port = try sandbox.port()
                let simulator = try await sandbox.start("wxkeeper-lab", ["simulate", "--listen", "127.0.0.1:\(port)"])
                try await simulator.waitFor("\(port)")
                let storm = "for i in {1..600}; do exec {s}<>/dev/tcp/127.0.0.1/$0; [ $i = 200 ] && kill $1; done"
                try await Finished(running: "bash", ["-c", storm, "\(port)", "\(simulator.processID)"])
                #expect(try await simulator.ended() == .exited(0))
            }
        }
    }

    @Test func worldsCommandNamesTheSeedOfAViolation() async throws {
        try await Finished(running: "wxkeeper-lab", ["worlds", "3"]).checked()
        let broken = try await Finished(running: "wxkeeper-lab", ["worlds", "100", "--without", "wait-for-open-call"])
        #expect(broken.ending == .exited(1) && broken.output.contains("seed "))
    }

    @Test(arguments: ["docs/drill.md", "docs/zh/drill.md"])
    func everyDrillIsDocumented(page: String) throws {
        let text = try readFile("\(repositoryPath)/\(page)")
        #expect(Drill.all.map(\.name).filter { !text.contains("| `\($0)` |") } == [])
    }
}
