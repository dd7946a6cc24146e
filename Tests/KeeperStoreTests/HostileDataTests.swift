import Basics
import KeeperCore
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    /// Somebody without the cluster's secret reads and writes Redis.
    @Suite struct HostileData {
        private static let junk = [
            "", "nan", "inf", "-1", "-0", "1.5", "1e300", "0x10", " 7", "007", "281474976710656", "4503599627370497",
            "9007199254740993", "18446744073709551615", "see http://evil.example",
            String(repeating: "9", count: 99_000),
        ]

        /// Takes the lease and writes the record as a node would: by comparing with what it was shown.
        private func expectRecovery(of store: RedisStore, from damage: Comment) async throws {
            let seen = try await store.tick { ($0.expired, $0.cursor) = (nil, 0) }
            let leading = try await store.tick { ($0.expired, $0.highestEpoch) = (seen.heartbeat, .max) }
            #expect(leading.holder == alice && leading.heartbeat.epoch > 0, damage)
            let begun = try await store.begin(after: leading).records[0]
            #expect(begun?.call == call(1), damage)
            #expect(try await store.put(credential(8), over: begun?.version ?? 0)?.credential == credential(8), damage)
            try await store.send(.store(.init(shop, callID: 1, credential: credential(9))))
            let after = try await store.tick { $0.cursor = leading.cursor }
            #expect(after.changes == [shop] && after.records[0]?.credential == credential(9), damage)
            #expect(after.members.map(\.member) == [alice] && after.heartbeat != leading.heartbeat, damage)
        }

        @Test(arguments: Backend.servers) func junkInAnyFieldIsOverwritten(backend: Backend) async throws {
            let fields = [
                "lease": ["epoch", "beat", "holder", "member"], "nodes": ["a", "stranger"],
                "tok:wxshop": ["version", "token", "trouble", "call", "window", "doubt"],
            ]
            try await withRedis(program: backend.rawValue) { store, server in
                for (name, field) in fields.flatMap({ name, fields in fields.map { (name, $0) } }) {
                    for junk in Self.junk {
                        let openCall = field == "window" ? ["call", "5"] : []
                        try await server.send(
                            ["HSET", key(name), field, name == "nodes" ? junk + " x" : junk] + openCall
                        )
                        try await expectRecovery(of: store, from: "\(name) \(field) \(junk.prefix(30))")
                    }
                }
            }
        }

        @Test func keysOfTheWrongTypeAreReplaced() async throws {
            try await withRedis { store, server in
                for name in ["lease", "nodes", "changes", "tok:wxshop", "history:terms", "history:rotations"] {
                    try await server.send("SET", key(name), "junk")
                }
                try await expectRecovery(of: store, from: "strings")
                try await store.append([1], to: .terms, before: .soon)
                #expect(try await store.history(.rotations, limit: 9, before: .soon).isEmpty)
            }
        }

        @Test(arguments: Backend.servers) func absurdScoresNeitherHideNorRepeatChanges(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                for score in ["inf", "-inf", "-5", "0.5", "1e300", "9007199254740992"] {
                    try await server.send("FLUSHALL")
                    try await server.send("ZADD", key("changes"), score, "stranger")
                    let cursor = try await store.tick { $0.cursor = 0 }.cursor
                    let repeated = try await store.tick { $0.cursor = cursor }.changes
                    #expect(repeated.isEmpty, "\(score)")
                    try await expectRecovery(of: store, from: "\(score)")
                }
            }
        }

        @Test func oversizedDataIsDeleted() async throws {
            try await withRedis { store, server in
                let now = try await store.tick().time.sinceOrigin.milliseconds
                let huge = String(repeating: "x", count: 99_000)
                try await server.send(["HSET", key("nodes")] + (0..<1000).flatMap { ["n\($0)", "\(now) x"] })
                try await server.send("HSET", key("tok:wxshop"), "token", huge)
                try await server.send("ZADD", key("changes"), "1", huge, "2", huge + "y")
                try await store.tick { $0.cursor = 0 }
                #expect(try await server.send("HLEN", key("nodes")) == .integer(1))
                #expect(try await server.send("EXISTS", key("tok:wxshop"), key("changes")) == .integer(0))
            }
        }

        @Test func nothingOpensWithoutTheSecret() async throws {
            try await withRedis { store, server in
                try await store.tick()
                try await store.put()
                try await store.append([1], to: .terms, before: .soon)
                let values = try await server.send("HVALS", key("tok:wxshop")).elements.map(\.text)
                #expect(!values.joined().contains("plain-"))
                #expect(try await server.send("INFO", "keyspace").text.contains("keys=5,expires=0"))
                try await withStore(.address(server.endpoint), secret: Secret("another")) { stranger in
                    let seen = try await stranger.tick(bob)
                    let record = try #require(seen.records[0])
                    #expect(seen.isHeld && seen.holder == nil && seen.members.isEmpty)
                    #expect(record.version == 7 && record.credential == nil && record.lastFailure == nil)
                    #expect(try await stranger.history(.terms, limit: 9, before: .soon).isEmpty)
                }
            }
        }

        @Test func sealedValuesDoNotOpenElsewhere() async throws {
            try await withRedis { store, server in
                try await store.tick()
                try await store.put()
                try await store.append([1], to: .terms, before: .soon)
                let token = try await server.send("HGET", key("tok:wxshop"), "token").text
                #expect(Scripts(cluster: "other", secret: secret).credential(token, of: shop, version: 7) == nil)

                try await server.send("COPY", key("tok:wxshop"), key("tok:other"))
                try await server.send("COPY", key("history:terms"), key("history:rotations"))
                try await server.send("HSET", key("tok:wxshop"), "version", "8")
                try await server.send("HSET", key("lease"), "holder", "5")
                try await server.send("HSET", key("nodes"), "c", server.send("HGET", key("nodes"), "a").text)
                let seen = try await store.tick(bob) { $0.reads.append(CredentialID(parsing: "other")) }
                for record in seen.records { #expect(record?.credential == nil && record?.lastFailure == nil) }
                #expect(seen.holder == nil)
                #expect(seen.members.count == 1)
                #expect(try await store.history(.rotations, limit: 9, before: .soon).isEmpty)
            }
        }
    }
}
