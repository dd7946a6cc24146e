import TestSupport
import Testing

@Suite(.throttled, .serialized) struct SignalTests {
    // MARK: SIGTERM

    @Test func `the node drains on the first SIGTERM and exits on the second`() async throws {
        try await Machine.with { machine in
            try machine.configure(drain: "5m")
            let node = try await machine.serve()

            node.send(.terminate)
            try await node.waitUntil("it drains") {
                try await machine.run("wxkeeper health").terminationStatus == .exited(1)
            }
            try await machine.run("wxkeeper token").checked()
            try await machine.run("wxkeeper health --live").checked()

            node.send(.terminate)
            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test(.enabled("needs user namespaces") { await canUnshare() })
    func `SIGTERM before main terminates PID 1`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.sandbox.compileLibrary("early_sigterm.c")

            let node = try await machine.start(
                "unshare -Urpf env LD_PRELOAD=./early_sigterm.so wxkeeper serve --config a.yaml"
            )

            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test func `SIGTERM interrupts a startup that is blocked on a file`() async throws {
        try await Machine.with { machine in
            try await machine.makeBlockingPipe("a.yaml")
            let node = try await machine.start("wxkeeper serve --inspectable --config a.yaml")
            try await waitUntilReadingConfiguration(node, on: machine)

            node.send(.terminate)

            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test func `a reload that hangs on a file does not delay the exit`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve("wxkeeper serve --inspectable --config a.yaml")
            try await machine.run("rm a.yaml").checked()
            try await machine.makeBlockingPipe("a.yaml")
            node.send(.hangUp)
            try await waitUntilReadingConfiguration(node, on: machine)

            node.send(.terminate)

            #expect(try await node.ended() == .exited(0))
            #expect(!node.output.contains("reload failed"))
        }
    }

    private func waitUntilReadingConfiguration(_ node: ChildProcess, on machine: Machine) async throws {
        try await machine.waitUntil("ls -l /proc/\(node.processID)/fd", prints: "a.yaml")
    }

    // MARK: SIGHUP

    @Test func `SIGHUP before main triggers a reload`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.sandbox.compileLibrary("early_sighup.c")

            let node = try await machine.start("LD_PRELOAD=./early_sighup.so wxkeeper serve --config a.yaml")

            try await node.waitFor("code=reloaded")
        }
    }

    @Test func `a reload rejects an invalid file and never restores the default key`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve()

            try machine.configure("clinets: []")
            node.send(.hangUp)
            try await node.waitFor("a.yaml:4")
            try await machine.run("wxkeeper token").checked()

            try machine.configure(clientSection)
            node.send(.hangUp)
            try await node.waitFor("code=reloaded")
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
            #expect(try await machine.run("wxkeeper token").errors.contains("401"))
            #expect(node.output.contains("client.key no longer works"))

            try machine.configure()
            node.send(.hangUp)
            try await node.waitFor("has no clients")
            #expect(try await machine.run("wxkeeper token").errors.contains("401"))
        }
    }

    @Test func `a reload cannot remove all clients`() async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            let node = try await machine.serve()

            try machine.configure()
            node.send(.hangUp)

            try await node.waitFor("reload failed")
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
        }
    }
}
