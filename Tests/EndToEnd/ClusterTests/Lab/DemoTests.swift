import TestSupport
import Testing

/// Tests `wxkeeper-lab demo` by running the commands that it prints.
@Suite(.throttled, .serialized) struct DemoTests {
    @Test func `the demo starts green, and its steps fit on one screen`() async throws {
        try await withDemo { demo, _ in
            let greeting = demo.output.split(separator: "Ctrl-C")[0]
            #expect(greeting.count { $0 == "\n" } < 23)
            let status = try await run("wxkeeper status", in: demo)
            #expect(status.contains("everything is working"))
        }
    }

    @Test func `the steps work`() async throws {
        try await withDemo("--all-features") { demo, _ in
            let steps = sections(of: demo).dropFirst()

            let untilKill = try await run(steps.prefix(4).joined(separator: "\n"), in: demo)
            let tokens = untilKill.matches(of: /"access_token":"(?<token>[^"]+)"/).map(\.token)
            try #require(tokens.count == 3)
            #expect(tokens[0] != tokens[1])
            #expect(untilKill.contains(#" 30 "access_token":"\#(tokens[1])""#))

            let leader = try #require(untilKill.firstMatch(of: /"leader":"(?<name>\w+)"/)).name
            let fetchers = untilKill.matches(of: /"endpoint":"token".*"node":"(?<name>\w+)"/).map(\.name)
            #expect(fetchers == [leader])
            try await demo.waitFor("has exited")
            try await demo.waitFor("listening on")

            let afterRestart = try await run(steps.dropFirst(4).joined(separator: "\n"), in: demo)
            #expect(afterRestart.contains("The drill passed"))
            #expect(afterRestart.contains(#""errcode":0"#))
            #expect(afterRestart.contains("echo: hello"))
        }
    }

    @Test func `killing the demo leaves no process`() async throws {
        try await withDemo("--nodes", "1") { demo, folder in
            #expect(try await hasProcessMatching(folder))
            await demo.kill()
            try await eventually("its children are gone") { try await !hasProcessMatching(folder) }
        }
    }

    /// Passes `body` a running demo, and a folder that appears in the command line of each of its children.
    private func withDemo(_ options: String..., body: (ChildProcess, String) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let arguments = ["demo", "--port", "0"] + options
            let demo = try await sandbox.start("wxkeeper-lab", arguments, environment: ["TMPDIR": sandbox.path])
            try await demo.waitFor("Ctrl-C")
            try await body(demo, sandbox.path)
        }
    }

    /// Returns the commands that set up the shell, followed by those of each step.
    private func sections(of demo: ChildProcess) -> [String] {
        let lines = demo.output.split(separator: "\n").filter { $0.hasPrefix("    ") }
        return lines.split { $0.hasPrefix("    #") }.map { $0.joined(separator: "\n") }
    }

    private func run(_ commands: String, in demo: ChildProcess) async throws -> String {
        let setup = sections(of: demo)[0]
        return try await ProcessResult(running: "sh", ["-e"], input: "\(setup)\n\(commands)").checked()
    }

    /// Passes the text on standard input, because grep would match its own command line otherwise.
    private func hasProcessMatching(_ text: String) async throws -> Bool {
        let search = try await ProcessResult(running: "sh", ["-c", "grep -lsFf - /proc/[0-9]*/cmdline"], input: text)
        return !search.output.isEmpty
    }
}
