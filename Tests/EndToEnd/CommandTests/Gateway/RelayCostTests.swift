import TestSupport
import Testing

/// Checks that hostile input and slow callers don't cause excessive CPU usage.
@Suite(.exclusive, .serialized, .enabled(if: isCostRun)) struct RelayCostTests {
    /// Only libcurl 8.5 is known to need our help with this.
    @Test func `a paused download uses little CPU`() async throws {
        try await Relay.with { relay in
            try relay.wechat.stub("get", String(repeating: "a", count: 4 << 20) + "end")
            let before = try await relay.cpuSeconds()

            let lastBytes = try await relay.call("get", "| (sleep 5; tail -c 3)")

            #expect(lastBytes == "end")
            #expect(try await relay.cpuSeconds() - before < 1)
        }
    }

    @Test(arguments: [1, 99]) func `made-up keys in a body use little CPU`(distinctCount: Int) async throws {
        try await Relay.with { relay in
            try relay.wechat.stub("send", "{}")
            let before = try await relay.cpuSeconds()
            for _ in 1...3 {
                _ = try await relay.postMadeUpKeys(distinctCount: distinctCount)
            }
            #expect(try await relay.cpuSeconds() - before < 0.5)
        }
    }

    @Test func `combining marks in a download use little CPU`() async throws {
        try await Relay.with { relay in
            try relay.wechat.stub("get", #"{"a\#(hostileMarks)":1}"#)
            let before = try await relay.cpuSeconds()
            for _ in 1...3 {
                let status = try await relay.call("get").prefix(12)
                #expect(status == "HTTP/1.1 200")
            }
            #expect(try await relay.cpuSeconds() - before < 1.5)
        }
    }

    @Test func `combining marks in a token response use little CPU`() async throws {
        try await Relay.with { relay in
            let key = "a" + hostileMarks
            try relay.wechat.stub("stable_token", #"{"\#(key)":1,"access_token":"second","expires_in":7200}"#)
            let check = try await relay.machine.run(
                "\(relay.variables) prlimit --cpu=3 wxkeeper check --live --config a.yaml"
            )

            #expect(check.terminationStatus == .exited(0))
        }
    }

    @Test func `combining marks in a response to the CLI use little CPU`() async throws {
        try await Relay.with { relay in
            try relay.wechat.stub("token", #"{"a\#(hostileMarks)":1}"#)
            let token = try await relay.machine.run(
                "WXKEEPER_KEY=\(clientKey) prlimit --cpu=3 wxkeeper token --url \(relay.wechat.url)"
            )

            #expect(token.errors.contains("unexpected response"))
        }
    }
}
