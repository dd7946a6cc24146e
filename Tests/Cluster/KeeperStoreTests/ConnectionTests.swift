import KeeperCore
import RedisClient
import Storage
import Synchronization
import TestSupport
import Testing

@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    /// Connection failures, reconnects and DNS changes.
    @Suite struct Connection {
        @Test func `a command that times out closes its connection and is not retried`() async throws {
            try await withRedis { store, server in
                try await store.tick()
                let connection = try await store.mainLink.connection()

                server.freeze()
                await #expect(throws: StoreError.timedOut) {
                    try await store.perform(.tick(Tick(status: alice)), before: .now + .seconds(1))
                }
                try await eventually("the connection ends") { await !connection.isUsable }

                server.wake()
                try await eventually("the store reconnects") { (try? await store.tick(bob)) != nil }
                #expect(try await store.tick(bob).leaseBeat.beat == 2)
            }
        }

        @Test func `nothing is sent after the deadline`() async throws {
            try await withRedis { store, _ in
                let tick = try await store.tick()

                await #expect(throws: StoreError.timedOut) { try await store.begin(after: tick, before: .now) }

                #expect(try await store.tick().records[0] == nil)
            }
        }

        @Test func `a connection error includes the server's address`() async {
            let failure = ConnectionFailure.server(address: "127.0.0.1:1", cause: .unreachable(.connectionRefused))
            await #expect(throws: StoreError.unreachable(failure)) {
                try await inspect(RedisEndpoint(host: "127.0.0.1", port: 1))
            }
        }

        @Test(arguments: [RedisReply.null, .array([.integer(.max)]), .array([.integer(1)])])
        func `a malformed script reply is rejected`(reply: RedisReply) throws {
            let scripts = Scripts(cluster: "test", keyring: Keyring(secret))

            let error = try #require(throws: RedisError.self) {
                try scripts.decode(ScriptReply(reply, connectionID: 0), for: .tick(Tick(status: alice)))
            }

            #expect(StoreError(error) == rejected(.unexpectedReply))
        }

        @Test func `hints resume after the subscription is killed`() async throws {
            try await withRedis { store, server in
                try #require(await store.nextHint())

                try await server.send("CLIENT", "KILL", "TYPE", "pubsub")

                #expect(await store.nextHint())
            }
        }

        @Test func `a denied subscription is logged again when the error recurs`() async throws {
            let log = LogRecorder()
            let withoutSubscribe = ["--user", "default", "on", "nopass", "~*", "&*", "+@all", "-subscribe"]

            try await withRedis(withoutSubscribe, log: log) { store, server in
                try await eventually("the first warning") { log.lines.count { $0.contains("SUBSCRIBE") } == 1 }
                try await server.send(line: "ACL SETUSER default +subscribe")
                try #require(await store.nextHint())

                try await server.send(line: "ACL SETUSER default -subscribe")
                try await server.send("CLIENT", "KILL", "TYPE", "pubsub")

                try await eventually("the second warning") { log.lines.count { $0.contains("SUBSCRIBE") } == 2 }
            }
        }

        @Test func `the store reconnects only when DNS no longer returns its current address`() async throws {
            try await Sandbox.with { sandbox in
                let oldServer = try await RedisServer(in: sandbox)
                let secondServerArguments = ["--port", "\(oldServer.port)", "--bind", "127.0.0.2"]
                _ = try await RedisServer(secondServerArguments, in: sandbox)
                let dns = FakeResolver()
                let endpoint = RedisEndpoint(host: "redis.example", port: oldServer.port)

                try await withStore(.address(endpoint), lookup: { _ in try dns.lookUp() }) { store in
                    let first = try await store.tick().server
                    try await store.append([1], to: .terms, before: .soon)

                    try await dns.setAddresses(["127.0.0.2", "127.0.0.1"])
                    #expect(try await store.tick().server == first)

                    try await dns.setAddresses([])
                    #expect(try await store.tick().server == first)

                    try await dns.setAddresses(["127.0.0.2"])
                    #expect(try await store.tick().server != first)

                    let history = try await store.history(.terms, limit: 1, before: .soon)
                    #expect(history.isEmpty, "the history connection should reconnect too")
                }
            }
        }
    }
}

/// A fake resolver that returns the same addresses for every lookup, and throws if it has none.
private final class FakeResolver: Sendable {
    private struct LookupFailed: Error {}

    private struct State {
        var addresses: [String]
        var lookupCount = 0
    }

    private let state = Mutex(State(addresses: ["127.0.0.1"]))

    func lookUp() throws -> [String] {
        try state.withLock { state in
            state.lookupCount += 1
            guard !state.addresses.isEmpty else { throw LookupFailed() }
            return state.addresses
        }
    }

    /// Sets the addresses and waits for the store to pick them up.
    ///
    /// The second lookup shows that the store has finished handling the first.
    func setAddresses(_ addresses: [String]) async throws {
        state.withLock { $0 = State(addresses: addresses) }
        try await eventually("the name is looked up again") { state.withLock { $0.lookupCount >= 2 } }
    }
}
