import Basics
import Foundation
import KeeperCore
import RedisClient
import Synchronization
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    /// Redis as people configure and change it.
    @Suite struct Server {
        @Test func flushedScriptIsSentAgainAndRunsOnce() async throws {
            try await withRedis { store, server in
                try await store.tick()
                try await server.send("SCRIPT", "FLUSH")
                #expect(try await store.tick().heartbeat.beat == 2)
                #expect(try await server.send("SCRIPT", "EXISTS", Scripts.digest)[0] == .integer(1))
            }
        }

        @Test func beginNoticesAFailoverOnTheSameConnection() async throws {
            try await withRedis { store, server in
                let before = try await store.tick()
                try await server.send("REPLICAOF", "127.0.0.1", "1")
                try await server.send("REPLICAOF", "NO", "ONE")
                #expect(try await store.begin(after: before).server != before.server)
            }
        }

        @Test(arguments: [[], ["INFO", "CONFIG", "CLIENT", "SCRIPT", "PUBLISH", "SUBSCRIBE"]])
        func reconnectionCountsAsAnotherServerOnlyWithoutInfo(renamed: [String]) async throws {
            try await withRedis(renamed.flatMap { ["--rename-command", $0, "HIDDEN" + $0] }) { store, server in
                let before = try await store.tick()
                #expect(try await store.begin(after: before).server == before.server)
                await store.commands.current?.close()
                let after = try await store.tick()
                #expect((after.server == before.server) == renamed.isEmpty)
                #expect(after.heartbeat.epoch == before.heartbeat.epoch)
                #expect(try await inspect(.address(server.endpoint)).warnings.count == (renamed.isEmpty ? 0 : 2))
            }
        }

        @Test func hintsResumeAfterTheSubscriptionWasKilled() async throws {
            try await withRedis { store, server in
                try #require(await store.nextHint())
                try await server.send("CLIENT", "KILL", "TYPE", "pubsub")
                try #require(await store.nextHint())
            }
        }

        @Test func nameIsFollowedOnlyWhenItDropsOurAddress() async throws {
            let dns = NameServer()
            try await withRedisServer { old in
                try await withRedisServer(["--port", "\(old.port)", "--bind", "127.0.0.2"]) { _ in
                    let endpoint = RedisEndpoint(host: "redis.example", port: old.port)
                    try await withStore(.address(endpoint), lookup: { _ in try dns.lookUp() }) { store in
                        let first = try await store.tick().server
                        try await store.append([1], to: .terms, before: .soon)
                        for addresses in [["127.0.0.2", "127.0.0.1"], []] {
                            try await dns.answer(addresses)
                            #expect(try await store.tick().server == first)
                        }
                        try await dns.answer(["127.0.0.2"])
                        #expect(try await store.tick().server != first)
                        #expect(try await store.history(.terms, limit: 1, before: .soon).isEmpty)
                    }
                }
            }
        }

        @Test(arguments: Backend.servers) func refusalsAreNamedAndPass(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                for (reason, cause, cure) in [
                    (StoreRefusal.RedisReason.outOfMemory, "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0"),
                    (.readOnly, "REPLICAOF 127.0.0.1 1", "REPLICAOF NO ONE"),
                    (.tooFewReplicas, "CONFIG SET min-replicas-to-write 1", "CONFIG SET min-replicas-to-write 0"),
                    (.noPermission, "ACL SETUSER default -hset", "ACL SETUSER default +hset"),
                    (.noPermission, "ACL SETUSER default resetkeys", "ACL SETUSER default allkeys"),
                ] {
                    try await server.send(cause.components(separatedBy: " "))
                    let error = await #expect(throws: StoreError.self) { try await store.tick() }
                    #expect(error?.refusal?.redisReason == reason)
                    try await server.send(cure.components(separatedBy: " "))
                    #expect(try await store.tick().holder == alice)
                }
            }
        }

        @Test func wrongLoginsAreNamed() async throws {
            for (reason, arguments, password, database) in [
                (StoreRefusal.RedisReason.passwordRequired, ["--requirepass", "x"], "", 0),
                (.passwordNotSet, [], "x", 0), (.unknownDatabase, [], "", 99),
            ] {
                try await withRedisServer(arguments) { server -> Void in
                    var endpoint = server.endpoint
                    (endpoint.password, endpoint.database) = (
                        password.isEmpty ? nil : Secret(password), database
                    )
                    await #expect(throws: refused(reason)) { try await inspect(.address(endpoint)) }
                }
            }
        }

        @Test(arguments: [
            (
                StoreRefusal.RedisReason.cannotSave,
                "MISCONF Redis is configured to save RDB snapshots. Commands are disabled"
            ),
            (.loading, "LOADING Redis is loading the dataset in memory"),
            (.busy, "BUSY Redis is busy running a script."), (.clusterMode, "MOVED 3999 10.0.0.5:6381"),
            (.outOfMemory, "ERR Error running script (call to f_1): @user_script:9: -OOM command not allowed"),
            (.tooOld, "ERR Error running script: Write commands not allowed after non deterministic commands"),
            (.unknownError, "URGENT see http://evil.example"),
        ])
        func errorLinesBecomeOurOwnWords(reason: StoreRefusal.RedisReason, line: String) {
            #expect(StoreError.rejected(StoreRefusal(redisError: line)) == refused(reason))
        }

        @Test(arguments: Backend.servers) func nodeNamesTheCommandThatAScriptMayNotCall(backend: Backend) async throws {
            try await withRedis(["--rename-command", "TIME", "HIDDEN"], program: backend.rawValue) { store, _ in
                _ = await #expect(throws: refused(.commandUnavailable, command: "TIME")) { try await store.tick() }
            }
        }

        @Test func documentedUserWorksUntilItReconnectsAfterAPasswordChange() async throws {
            try await withRedisServer { server in
                let acl = try documentedACL(of: "keeper")
                for use in Scripts.source.matches(of: #/redis\.p?call\('(\w+)'/#) {
                    #expect(acl.contains("+" + use.1.lowercased()))
                }
                try await server.send(acl)
                var endpoint = server.endpoint
                (endpoint.user, endpoint.password, endpoint.database) = ("keeper", Secret("PASSWORD"), 3)
                #expect(!String(reflecting: endpoint).contains("PASSWORD"))
                #expect(try await inspect(.address(endpoint)).warnings.isEmpty)
                try await withStore(.address(endpoint)) { store in
                    try await store.tick()
                    try await server.send("ACL", "SETUSER", "keeper", "resetpass", ">new")
                    #expect(try await store.tick().heartbeat.beat == 2)
                    await store.commands.current?.close()
                    await #expect(throws: refused(.wrongPassword)) { try await store.tick() }
                    try await server.send("ACL", "SETUSER", "keeper", ">PASSWORD")
                    try await eventually("the store recovers") { (try? await store.tick()) != nil }
                }
            }
        }

        @Test func evictionThatCanHitOurKeysIsLoggedOnce() async throws {
            let log = LogBook()
            try await withRedis(["--maxmemory-policy", "volatile-ttl"], log: log) { store, server in
                #expect(try await inspect(.address(server.endpoint)).warnings.isEmpty)
                #expect(try await inspect(.address(server.endpoint), hasMirrors: true).warnings.count == 1)
                let mirror = TokenMirror(token: Token("t"), left: .seconds(9), keys: [MirrorKey("k", .token)])
                try await store.mirror([mirror], before: .soon)
                try await eventually("the first warning") { log.lines.joined().contains("volatile-ttl; set") }
                try await server.send("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
                try await eventually("the second warning") { log.lines.joined().contains("allkeys-lru; set") }
                #expect(log.lines.count == 3, "one connection and two warnings")
            }
        }

        @Test func inspectionFindsATokenAndLeavesNothingBehind() async throws {
            try await withRedis { store, server in
                try await store.put()
                #expect(try await inspect(.address(server.endpoint)).otherSecret == nil)
                #expect(try await server.send("DBSIZE") == .integer(2))
            }
        }

        @Test(arguments: Backend.servers) func mirrorsAreWrittenOnlyWhereTheyAreDamaged(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                let keys = (0..<450).map { MirrorKey("m\($0)", .token) } + [MirrorKey("end", .end(lessSeconds: 120))]
                let end = ContinuousClock.now + .seconds(600)
                func countWrites() async throws -> String {
                    try await server.send("CONFIG", "RESETSTAT")
                    let mirror = TokenMirror(token: Token("t"), left: end - .now, keys: keys)
                    try await store.mirror([mirror], before: .soon)
                    let statistics = try await server.send("INFO", "commandstats").text
                    return String(statistics.firstMatch(of: /cmdstat_set:calls=(\d+)/)?.1 ?? "0")
                }
                #expect(try await countWrites() == "451")
                #expect(try await countWrites() == "0")
                let damage = [
                    "DEL m0 m1", "LPUSH m1 t", "SET m2 other KEEPTTL", "PERSIST m200", "EXPIRE m201 30",
                    "EXPIRE m449 9999", "SET end 1 KEEPTTL",
                ]
                for command in damage { try await server.send(command.components(separatedBy: " ")) }
                #expect(try await countWrites() == "7")
                #expect(try await countWrites() == "0")
            }
        }

        @Test func mirrorsExpireWithTheTokenAndSurviveADeniedKey() async throws {
            try await withRedis { store, server in
                try await server.send("ACL", "SETUSER", "default", "resetkeys", "~m:*")
                let keys = [
                    MirrorKey("denied", .token), MirrorKey("m:plain", .token), MirrorKey("m:json", .quotedToken),
                    MirrorKey("m:end", .end(lessSeconds: 120)),
                ]
                let mirror = TokenMirror(token: Token("a\"b"), left: .seconds(600), keys: keys)
                await #expect(throws: refused(.noPermission)) { try await store.mirror([mirror], before: .soon) }
                let values = try await server.send("MGET", "m:plain", "m:json", "m:end")
                #expect(values[0].text == "a\"b" && values[1].text == #""a\"b""#)
                let left = (Double(values[2].text) ?? 0) - Date.now.timeIntervalSince1970
                #expect(left > 450 && left <= 480)
                let ttl = try await server.send("TTL", "m:plain")
                #expect((570...600).map(RedisReply.integer).contains(ttl))
            }
        }
    }
}

private final class NameServer: Sendable {
    private let state = Mutex((addresses: ["127.0.0.1"], lookups: 0))

    func lookUp() throws -> [String] {
        try state.withLock { state in
            state.lookups += 1
            guard !state.addresses.isEmpty else { throw StoreError.timedOut }
            return state.addresses
        }
    }

    /// Returns once the store has acted on the new answer; an empty one is a failure.
    func answer(_ addresses: [String]) async throws {
        state.withLock { $0 = (addresses, 0) }
        try await eventually("the name is looked up again") { state.withLock { $0.lookups >= 2 } }
    }
}
