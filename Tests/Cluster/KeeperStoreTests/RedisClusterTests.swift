import Basics
import KeeperCore
import KeeperStore
import Localization
import RedisClient
import Storage
import TestSupport
import Testing

@testable import StoreFixtures

extension StoreTests {
    @Suite struct Sharding {
        @Test func `the store follows a manual failover and a frozen master after its seeds are gone`() async throws {
            try await withRedisCluster(replicas: 1) { cluster in
                let seed = cluster.shards[1][1]
                let deadSeed = RedisEndpoint(host: "127.0.0.1", port: 1)

                try await withStore(.cluster(seeds: [deadSeed, seed.endpoint])) { store in
                    let first = try await store.tick()
                    #expect(try await store.begin(after: first).isReplicated)

                    try await cluster.failOver()
                    let second = try await store.tick(onServerAfter: first)
                    try await cluster.waitUntilHealthy()

                    await seed.stop()
                    try await cluster.master().freeze()
                    let third = try await store.tick(onServerAfter: second)
                    #expect(third.records[0]?.call == call(1))
                    try await store.append([1], to: .terms, before: .soon)
                }
            }
        }

        @Test func `the store leaves a master that is cut off but still allows reads`() async throws {
            try await withRedisCluster(replicas: 0) { cluster in
                let master = try await cluster.master()
                try await master.runChecked("CONFIG SET cluster-allow-reads-when-down yes")

                try await withStore(.cluster(seeds: [master.endpoint])) { store in
                    _ = try await store.tick()
                    for server in cluster.servers where server !== master {
                        await server.stop()
                    }
                    try await eventually("it is cut off", every: .milliseconds(200)) {
                        try await master.run("CLUSTER", "INFO").contains("cluster_state:fail")
                    }
                    try await master.runChecked("CONFIG RESETSTAT")

                    await #expect(throws: StoreError.unreachable(.clusterDown)) { try await store.tick() }
                    _ = try? await store.tick()
                    #expect(try await master.run("INFO", "commandstats").contains("cluster|slots"))
                }
            }
        }

        @Test func `no script starts while the slot is half migrated`() async throws {
            let script = LuaScript(Array("return { redis.call('INCR', ARGV[1]), redis.call('INCR', ARGV[2]) }".utf8))
            let keys = ["{test}stays", "{test}moves"]

            try await withRedisCluster(replicas: 0) { cluster in
                try await withStore(.cluster(seeds: [cluster.witness.endpoint])) { store in
                    let feature = store.session.makeFeatureConnection()
                    func increment() async throws -> RedisReply {
                        try await feature.run(script, keys: [], arguments: keys, before: .soon)
                    }
                    try await store.put()
                    let before = try await store.tick()
                    _ = try await increment()

                    let migration = try await cluster.beginMigration()
                    try await cluster.move([keys[1]], in: migration)
                    await #expect(throws: StoreError.unreachable(.slotMigrating)) { try await increment() }
                    await #expect(throws: StoreError.unreachable(.slotMigrating)) { try await store.tick() }
                    try await cluster.finish(migration)

                    #expect(try await store.tick(onServerAfter: before).records == before.records)
                    #expect(try await increment() == .array([.integer(2), .integer(2)]))
                    await feature.close()
                }
            }
        }

        @Test func `a slot that moves away and back unnoticed counts as a failover`() async throws {
            try await withRedisCluster(replicas: 0) { cluster in
                try await withStore(.cluster(seeds: [documentedUser(in: cluster)])) { store in
                    let before = try await store.tick()
                    for _ in 0..<2 {
                        try await cluster.finish(cluster.beginMigration())
                    }
                    #expect(try await store.tick().server != before.server)
                }
            }
        }

        @Test func `an inspection reports a missing replica and a wrong scheme`() async throws {
            try await withRedisCluster(replicas: 1) { cluster in
                let seed = try await documentedUser(in: cluster)
                let inspection = try await inspect(.cluster(seeds: [seed]), timeout: .seconds(6))
                #expect(inspection.warnings.map(\.code) == ["redis-few-replicas"])

                for server in [try await cluster.master(), cluster.witness] {
                    await #expect(throws: rejected(.clusterMode)) { try await inspect(server.endpoint) }
                }
            }
            try await withRedisServer { server in
                let route = RedisRoute.cluster(seeds: [server.endpoint])
                _ = await #expect(throws: rejected(.notClusterMode)) { try await inspect(route) }
            }
        }

        @Test func `an inspection only warns about the wrong scheme if there is one shard`() async throws {
            try await Sandbox.with { sandbox in
                let settings = ["cluster-enabled yes", "cluster-port \(try sandbox.port())"]
                let server = try await RedisServer(settings: settings, in: sandbox)
                try await server.run("CLUSTER", "ADDSLOTSRANGE", "0", "16383")
                try await eventually("the cluster is up") { try await server.run("SET", "key", "value") == "OK" }

                #expect(try await inspect(server.endpoint).warnings.map(\.code) == ["redis-cluster-scheme"])
            }
        }

        @Test func `the lab finds the master although the witness has lost track of it`() async throws {
            try await withRedisCluster(replicas: 0) { cluster in
                let slot = try await cluster.witness.run("CLUSTER", "KEYSLOT", "{test}")

                // The witness forgets a deleted slot only until the next heartbeat from the slot's master.
                try await cluster.witness.runChecked("CLUSTER DELSLOTS \(slot)")
                #expect(try await cluster.master() === cluster.shards[0][0])

                try await cluster.witness.runChecked("CLUSTER DELSLOTS 1")
                #expect(try await cluster.beginMigration().target === cluster.shards[1][0])
            }
        }

        private func withRedisCluster(replicas: Int, _ body: (RedisCluster) async throws -> Void) async throws {
            try await Sandbox.with { sandbox in
                try await body(RedisCluster(slotOf: "{test}", replicas: replicas, in: sandbox))
            }
        }

        /// Creates the documented user on every server, and returns a seed with its login.
        private func documentedUser(in cluster: RedisCluster) async throws -> RedisEndpoint {
            for server in cluster.servers {
                try await server.send(documentedACL(for: "keeper"))
            }
            var seed = cluster.witness.endpoint
            seed.user = "keeper"
            seed.password = Secret("PASSWORD")
            return seed
        }
    }
}

extension RedisStore {
    /// Ticks until a different server replies.
    fileprivate func tick(onServerAfter old: StoreReply) async throws -> StoreReply {
        try await eventually("the store follows the slot", every: .milliseconds(100)) {
            let reply = try? await perform(.tick(Tick(status: alice)), before: .now + .seconds(1))
            return reply != nil && reply?.server != old.server
        }
        return try await tick()
    }
}
