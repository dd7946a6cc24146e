import TestSupport
import Testing

/// Tests a start that cannot go on without a disk that hangs.
@Suite(.throttled) struct StuckStartTests {
    @Test(arguments: [("en_US", "state has not responded"), ("zh_CN", "state 所在的磁盘")])
    func `a new single node that cannot sync its secret exits, and names the directory`(
        language: String,
        text: String
    ) async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.sandbox.compileLibrary("stall_sync.c")
            try machine.sandbox.write("", to: "trigger")

            let variables = "LANG=\(language) LD_PRELOAD=./stall_sync.so TRIGGER=trigger WXKEEPER_STATE=state"
            let node = try await machine.start("\(variables) wxkeeper serve --config a.yaml")

            #expect(try await node.ended() == .exited(1))
            #expect(node.output.contains(text), "\(node.output)")
        }
    }

    @Test func `check gives up on a disk that hangs, and names the directory`() async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.sandbox.compileLibrary("stall_changes.c")
            try machine.sandbox.write("", to: "trigger")

            let variables = "LD_PRELOAD=./stall_changes.so TRIGGER=trigger WXKEEPER_STATE=state"
            let check = try await machine.start("\(variables) wxkeeper check --config a.yaml")

            #expect(try await check.ended() != .exited(0))
            #expect(check.output.contains("state may be hanging"), "\(check.output)")
        }
    }

    @Test func `a node that cannot read its configuration in time exits, and says so`() async throws {
        try await Machine.with { machine in
            try await machine.makeBlockingPipe("a.yaml")

            let node = try await machine.start()

            #expect(try await node.ended() == .exited(1))
            #expect(node.output.contains("reading the configuration has not finished"))
        }
    }
}
