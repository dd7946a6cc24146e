import RedisClient
import TestSupport
import Testing

struct RedisConnectionTests {
    private let connector = RedisConnector(tls: nil)

    @Test func commandWithLittleTimeLeftKeepsTheConnectionAndItsReplyIsDropped() async throws {
        try await withFakeServer(["", "+late\r\n+next\r\n"]) { endpoint in
            // A busy machine may stall for so long that the connection is closed after all, hence the attempts.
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
    func garbageEndsTheConnectionBeforeTheDeadline(answer: String) async throws {
        try await withFakeServer([answer]) { endpoint in
            let connection = try await connector.connect(to: endpoint)
            let deadline = ContinuousClock.now + .seconds(20)

            _ = try? await connection.send(["GET", "key"], before: deadline)

            #expect(await connection.isUsable == false)
            #expect(ContinuousClock.now < deadline)
        }
    }

    @Test func printingAnErrorDoesNotShowWhatRedisQuotes() async throws {
        try await withFakeServer(["-ERR unknown command, with args beginning with: 'hunter2'\r\n"]) { endpoint in
            let connection = try await connector.connect(to: endpoint)

            let error = try await #require(throws: RedisError.self) { try await connection.send(["AUTH", "hunter2"]) }

            #expect(!String(reflecting: error).contains("hunter2"))
            await connection.close()
        }
    }
}
