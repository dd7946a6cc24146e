import Basics
import KeeperCore
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    @Suite struct Sentinel {
        private func route(_ sentinels: [RedisEndpoint]) -> RedisRoute {
            .sentinel(master: SentinelSet.name, sentinels: sentinels, server: RedisEndpoint(host: ""))
        }

        private static func beginMany(
            _ name: String,
            in store: RedisStore,
            within limit: Duration
        ) async throws -> [Bool] {
            let tick = try await store.tick()
            return try await withThrowingTaskGroup(of: StoreReply.self) { group in
                for number in 0..<Schedule.maxConcurrentSteps {
                    group.addTask {
                        try await store.begin(
                            CredentialID(parsing: "\(name)\(number)"),
                            after: tick,
                            before: .now + limit
                        )
                    }
                }
                var results: [Bool] = []
                for try await reply in group { results.append(reply.isReplicated) }
                return results
            }
        }

        @Test func beginWaitsForAReplicaWithoutDelayingTicks() async throws {
            try await SentinelSet.with { set in
                try await withStore(route(set.sentinels.map(\.endpoint))) { store in
                    #expect(try await Set(Self.beginMany("a", in: store, within: .seconds(20))) == [true])

                    set.servers[1].freeze()
                    async let blocked = Self.beginMany("b", in: store, within: .seconds(30))
                    try await eventually("WAIT blocks") {
                        try await set.servers[0].send("INFO", "clients").text.contains("\r\nblocked_clients:1")
                    }
                    _ = try await store.perform(.tick(Tick(member: alice)), before: .now + .seconds(5))
                    set.servers[1].wake()
                    let results = try await blocked
                    #expect(Set(results) == [true])

                    set.servers[1].freeze()
                    #expect(try await Set(Self.beginMany("c", in: store, within: .seconds(2))) == [false])
                    await set.servers[1].stop()
                }
            }
        }

        @Test func failoverIsFollowedWhileTheOldMasterAnswersAndASentinelIsDown() async throws {
            try await SentinelSet.with { set in
                var endpoints: [RedisEndpoint] = []
                for sentinel in set.sentinels {
                    try await sentinel.send(documentedACL(of: "watcher"))
                    endpoints.append(
                        .init(host: "127.0.0.1", port: sentinel.port, user: "watcher", password: .init("PASSWORD"))
                    )
                }
                await set.sentinels[0].stop()
                // The sentinels cannot demote this master or disconnect its clients.
                try await set.servers[0].send("ACL", "SETUSER", "default", "-slaveof", "-replicaof", "-client")
                try await withStore(route(endpoints)) { store in
                    let before = try await store.tick()
                    #expect(try await store.begin(after: before).isReplicated)
                    try await eventually("the failover starts") {
                        (try? await set.sentinels[1].send("SENTINEL", "FAILOVER", SentinelSet.name)) != nil
                    }
                    try await eventually("the store follows") { try await store.tick().server != before.server }
                    let after = try await store.tick()
                    #expect(after.records[0]?.call == call(1))
                    #expect(try await store.begin(after: after, before: .now + .seconds(2)).isReplicated == false)
                }
            }
        }

        @Test func sentinelThatIsBehindDoesNotLeadBackToTheOldMaster() async throws {
            func answer(epoch: Int) -> String { "*2\r\n+config-epoch\r\n+\(epoch)\r\n*2\r\n+host\(epoch)\r\n+1\r\n" }
            try await withFakeServer([1, 2, 1].map(answer)) { endpoint in
                let sentinels = Sentinels([endpoint], name: "m", server: endpoint, tls: nil)
                for expected in ["host1", "host2", "host2"] {
                    let master = try await sentinels.master()
                    #expect(master.host == expected)
                }
                await sentinels.close()
            }
        }
    }
}
