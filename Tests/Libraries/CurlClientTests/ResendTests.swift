import Basics
import CurlClient
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct ResendTests {
    /// Longer than any test, so that every response counts as quick.
    private static let generous = Duration.seconds(50)
    private static let impatient = Duration.milliseconds(100)

    private let client = CurlClient(usesKeepAlive: true)

    @Test func `a request is resent if its keep-alive connection is silent`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.hang, times: 1))

            try await send(to: server, resendingAfter: Self.impatient)

            #expect(server.connections == 2)
        }
    }

    @Test func `a request is resent if its keep-alive connection is reset`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.resetBefore, times: 1))

            try await send(to: server, resendingAfter: Self.generous)

            #expect(server.connections == 2)
        }
    }

    @Test func `the first attempt can still succeed after the request was resent`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.delay, times: 1, delayAfter: Self.impatient * 10))
            server.arm(SimulatedFault(.hang))

            await #expect(throws: Never.self) { try await send(to: server, resendingAfter: Self.impatient) }
        }
    }

    @Test func `a request is resent only once`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.resetAfter))

            await #expect(throws: CurlError.self) { try await send(to: server, resendingAfter: Self.generous) }

            #expect(server.calls.count == 3)
        }
    }

    @Test func `a server that has become slow gets only the first request twice`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.delay, delayAfter: Self.impatient * 10))

            for _ in 1...4 {
                try await send(to: server, resendingAfter: Self.impatient)
            }

            // One call warmed the connection, and only the first of these four may be repeated.
            #expect(server.calls.count <= 6)
        }
    }

    @Test func `connections are reused again after a quick response`() async throws {
        try await withWarmConnection { server in
            server.arm(SimulatedFault(.resetBefore, times: 1))
            try await send(to: server, resendingAfter: Self.generous)
            let before = server.connections

            for _ in 1...3 {
                try await send(to: server, resendingAfter: Self.generous)
            }

            #expect(server.connections == before + 1)
        }
    }

    private func withWarmConnection(_ body: (SimulatorServer) async throws -> Void) async throws {
        try await SimulatorServer.run(apps: []) { server in
            try await send(to: server, resendingAfter: Self.generous)
            try await body(server)
        }
    }

    private func send(to server: SimulatorServer, resendingAfter limit: Duration) async throws {
        var request = CurlRequest(try HTTPURL(server.url + "/cgi-bin/get_api_domain_ip?access_token=none"))
        request.resendsAfter = limit
        _ = try await client.send(request, timeout: .seconds(60))
    }
}
