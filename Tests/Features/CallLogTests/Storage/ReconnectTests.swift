import RedisClient
import TestSupport
import Testing

@testable import CallLog
@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    /// Checks that every connection reconnects to the master, even if the main connection sees no error.
    @Suite struct Reconnect {
        private static let replica = ["--replicaof", "127.0.0.1", "1"]

        @Test(arguments: [
            replica,
            replica + ["--replica-serve-stale-data", "no"],
            ["--min-replicas-to-write", "1"],
        ])
        func `the call log reconnects if its server rejects writes`(arguments: [String]) async throws {
            try await withMisroutedCallLog(at: arguments) { traffic in
                try await eventually("a write succeeds") {
                    (try? await traffic.append("batch", count: 1, to: .failed)) != nil
                }
            }
        }

        @Test func `a read-only connection moves from a replica to the master`() async throws {
            try await withMisroutedCallLog(at: Self.replica) { traffic in
                try await eventually("a read reaches the master") { try await traffic.texts(of: .failed) == ["first"] }
            }
        }

        @Test func `the subscription moves from a replica to the master`() async throws {
            try await withProxy(otherServer: Self.replica) { proxy, store, master, replica in
                try await eventually("the store subscribes") { try await isSubscribed(to: master) }
                proxy.redirect(to: replica.port)
                try await master.send("CLIENT", "KILL", "TYPE", "pubsub")
                try await eventually("it subscribes on the replica") { try await isSubscribed(to: replica) }

                proxy.redirect(to: master.port)

                try await eventually("it subscribes on the master") { try await isSubscribed(to: master) }
            }
        }

        @Test func `reconnects are throttled when a server rejects every write`() async throws {
            try await withRedisTraffic(Self.replica) { traffic, server in
                let start = ContinuousClock.now
                for _ in 1...500 {
                    try? await traffic.append("batch", count: 1, to: .failed)
                }

                let stats = try await server.send("INFO", "stats").text
                let count = try #require(stats.firstMatch(of: /total_connections_received:(\d+)/).flatMap { Int($0.1) })
                let seconds = (ContinuousClock.now - start) / .seconds(1)
                #expect(Double(count) < 10 + 20 * seconds)
            }
        }

        private func isSubscribed(to server: RedisServer) async throws -> Bool {
            try await server.send("PUBSUB", "NUMSUB", key("hints"))[1] != .integer(0)
        }

        /// Runs `body` with a call log that connected while the proxy pointed at the other server.
        private func withMisroutedCallLog(
            at otherServer: [String],
            _ body: (RedisTrafficStore) async throws -> Void
        ) async throws {
            try await withProxy(otherServer: otherServer) { proxy, store, master, other in
                let first = RedisTrafficStore(in: store.session)
                try await first.append("first", count: 1, to: .failed)
                await first.close()

                let traffic = RedisTrafficStore(in: store.session)
                proxy.redirect(to: other.port)
                _ = try? await traffic.keyUses(of: ["a"])
                proxy.redirect(to: master.port)

                try await body(traffic)
                await traffic.close()
            }
        }

        /// Runs `body` with a store that has reached the master through a proxy.
        private func withProxy(
            otherServer arguments: [String],
            _ body: (TCPRelay, RedisStore, _ master: RedisServer, _ other: RedisServer) async throws -> Void
        ) async throws {
            try await Sandbox.with { sandbox in
                let master = try await RedisServer(in: sandbox)
                let other = try await RedisServer(arguments, in: sandbox)
                let proxy = try await TCPRelay(to: master.port, in: sandbox)
                try await withStore(.address(RedisEndpoint(host: "127.0.0.1", port: proxy.port))) { store in
                    try await store.tick()
                    try await body(proxy, store, master, other)
                }
            }
        }
    }
}
