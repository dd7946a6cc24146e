import RedisClient
import TestSupport
import Testing

@Suite(.throttled) struct RedisConnectionTests {
    private let connector = RedisConnector(tls: nil)

    @Test func `missing a short deadline keeps the connection open and discards the late reply`() async throws {
        try await withFakeServer(["", "+late\r\n+next\r\n"]) { endpoint in
            // Retry, because a busy machine may stall long enough for the connection to be closed anyway.
            try await eventually("the next command gets its own reply") {
                let connection = try await connector.connect(to: endpoint)
                _ = try? await connection.send(["FIRST"], before: .now + .milliseconds(20))
                let reply = try? await connection.send(["SECOND"])
                await connection.close()
                return reply == .string("next")
            }
        }
    }

    @Test(arguments: ["HTTP/1.1 400 Bad Request\r\n", "*2147483647\r\n", "+one\r\n+two\r\n"])
    func `an invalid reply closes the connection before the deadline`(reply: String) async throws {
        try await withFakeServer([reply]) { endpoint in
            let connection = try await connector.connect(to: endpoint)
            let deadline = ContinuousClock.now + .seconds(20)

            _ = try? await connection.send(["GET", "key"], before: deadline)

            #expect(await connection.isUsable == false)
            #expect(ContinuousClock.now < deadline)
        }
    }

    @Test func `a socket error is described in plain words`() async {
        // Linux rejects a TCP connection to a multicast address without sending anything.
        let endpoint = RedisEndpoint(host: "224.0.0.1", port: 6379)
        let expected = RedisError.cannotConnect(address: endpoint.address, cause: .system("Network is unreachable"))

        await #expect(throws: expected) { try await connector.connect(to: endpoint) }
    }

    @Test func `an error's description omits the arguments that Redis echoes`() async throws {
        try await withFakeServer(["-ERR unknown command, with args beginning with: 'hunter2'\r\n"]) { endpoint in
            let connection = try await connector.connect(to: endpoint)

            let error = try await #require(throws: RedisError.self) { try await connection.send(["AUTH", "hunter2"]) }

            #expect(!String(reflecting: error).contains("hunter2"))
            await connection.close()
        }
    }
}
