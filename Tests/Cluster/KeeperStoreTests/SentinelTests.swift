import Basics
import KeeperCore
import KeeperStore
import RedisClient
import TestSupport
import Testing

@testable import StoreFixtures

extension StoreTests {
    @Suite struct Sentinel {
        @Test func `begin waits for a replica without delaying ticks`() async throws {
            try await SentinelSet.with { set in
                let master = set.servers[0]
                let replica = set.servers[1]

                try await withStore(route(through: set.sentinels.map(\.endpoint))) { store in
                    #expect(try await beginManyCalls(named: "a", in: store, within: .seconds(20)) == [true])

                    // While the calls wait for a frozen replica, a tick gets through.
                    replica.freeze()
                    async let waitingCalls = beginManyCalls(named: "b", in: store, within: .seconds(60))
                    try await eventually("WAIT blocks") {
                        try await master.send("INFO", "clients").text.contains("\r\nblocked_clients:1")
                    }
                    _ = try await store.perform(.tick(Tick(status: alice)), before: .soon)
                    replica.wake()
                    let outcomes = try await waitingCalls
                    #expect(outcomes == [true])

                    // If the replica stays frozen, the calls are reported as not replicated.
                    replica.freeze()
                    #expect(try await beginManyCalls(named: "c", in: store, within: .seconds(8)) == [false])
                    await replica.stop()
                }
            }
        }

        @Test func `the wait for a replica spends no round trip on a probe`() async throws {
            try await SentinelSet.with { set in
                // The background work sends probes of its own.
                try await withStore(route(through: set.sentinels.map(\.endpoint)), isRunning: false) { store in
                    let tick = try await store.tick()
                    try await set.servers[0].send("CONFIG", "RESETSTAT")
                    #expect(try await store.begin(after: tick).isReplicated)

                    let commands = try await set.servers[0].send("INFO", "commandstats").text
                    #expect(commands.contains("cmdstat_wait:"))
                    #expect(!commands.contains("cmdstat_unlink:"))
                }
            }
        }

        @Test func `the store follows a failover while the old master is up and a sentinel is down`() async throws {
            try await SentinelSet.with { set in
                var endpoints: [RedisEndpoint] = []
                for sentinel in set.sentinels {
                    try await sentinel.send(documentedACL(for: "watcher"))
                    var endpoint = sentinel.endpoint
                    endpoint.user = "watcher"
                    endpoint.password = Secret("PASSWORD")
                    endpoints.append(endpoint)
                }
                await set.sentinels[0].stop()

                // The sentinels cannot demote this master or disconnect its clients.
                try await set.servers[0].send(line: "ACL SETUSER default -slaveof -replicaof -client")

                try await withStore(route(through: endpoints)) { store in
                    let before = try await store.tick()
                    #expect(try await store.begin(after: before).isReplicated)

                    try await eventually("the failover starts") {
                        (try? await set.sentinels[1].send("SENTINEL", "FAILOVER", SentinelSet.name)) != nil
                    }
                    try await eventually("the store follows") { try await store.tick().server != before.server }

                    let after = try await store.tick()
                    #expect(after.records[0]?.call == call(1))

                    let begun = try await store.begin(after: after, before: .now + .seconds(6))
                    #expect(!begun.isReplicated, "the new master has no replica")
                }
            }
        }

        private func route(through sentinels: [RedisEndpoint]) -> RedisRoute {
            .sentinel(master: SentinelSet.name, sentinels: sentinels, server: RedisEndpoint(host: ""))
        }

        /// Begins the maximum number of concurrent calls, and returns their distinct `isReplicated` values.
        private func beginManyCalls(
            named prefix: String,
            in store: RedisStore,
            within limit: Duration
        ) async throws -> Set<Bool> {
            let tick = try await store.tick()
            return try await withThrowingTaskGroup(of: StoreReply.self) { group in
                for number in 0..<Schedule.maxConcurrentSteps {
                    let id = CredentialID(parsing: "\(prefix)\(number)")
                    group.addTask { try await store.begin(id, after: tick, before: .now + limit) }
                }

                var outcomes: Set<Bool> = []
                for try await reply in group {
                    outcomes.insert(reply.isReplicated)
                }
                return outcomes
            }
        }
    }
}
