import TestSupport
import Testing

/// Tests `wxkeeper-lab demo`.
@Suite struct DemoTests {
    @Test func `demo commands work, and killing the demo leaves no process`() async throws {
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

    /// Passes the text on standard input, because grep would match its own command line otherwise.
    private func hasProcessMatching(_ text: String) async throws -> Bool {
        let search = try await ProcessResult(running: "sh", ["-c", "grep -lsFf - /proc/[0-9]*/cmdline"], input: text)
        return !search.output.isEmpty
    }
}
