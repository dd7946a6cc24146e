import Basics
import KeeperCore
import RedisClient
import Storage
import TestSupport
import Testing

@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    /// Simulates an attacker who can read and write Redis but doesn't have the cluster secret.
    @Suite struct HostileData {
        private static let junkValues = [
            "", "nan", "inf", "-1", "-0", "1.5", "1e300", "0x10", " 7", "007", "281474976710656", "4503599627370497",
            "9007199254740993", "18446744073709551615", "see http://evil.example",
            String(repeating: "9", count: 99_000),
        ]

        private static let fieldsByHash = [
            "lease": ["epoch", "beat", "holder", "member"],
            "nodes": ["a", "stranger"],
            "tok:wxshop": ["version", "token", "failure", "call", "window", "doubt"],
        ]

        @Test(arguments: Backend.servers)
        func `junk in any field is overwritten`(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                for (hash, fields) in Self.fieldsByHash {
                    for field in fields {
                        for junk in Self.junkValues {
                            try await server.send(command(writing: junk, to: field, of: hash))
                            try await expectRecovery(of: store, from: "\(hash) \(field) \(junk.prefix(30))")
                        }
                    }
                }
            }
        }

        @Test func `keys of the wrong type are replaced`() async throws {
            try await withRedis { store, server in
                for name in ["lease", "nodes", "changes", "tok:wxshop", "history:terms", "history:rotations"] {
                    try await server.send("SET", key(name), "junk")
                }

                try await expectRecovery(of: store, from: "strings")
                try await store.append([1], to: .terms, before: .soon)
                #expect(try await store.history(.rotations, limit: 9, before: .soon).isEmpty)
            }
        }

        @Test(arguments: Backend.servers)
        func `invalid scores neither hide nor repeat changes`(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                for score in ["inf", "-inf", "-5", "0.5", "1e300", "9007199254740992"] {
                    try await server.send("FLUSHALL")
                    try await server.send("ZADD", key("changes"), score, "stranger")

                    let first = try await store.tick { $0.cursor = 0 }
                    let second = try await store.tick { $0.cursor = first.cursor }

                    #expect(second.changes.isEmpty, "\(score)")
                    try await expectRecovery(of: store, from: "\(score)")
                }
            }
        }

        @Test func `oversized data is deleted`() async throws {
            try await withRedis { store, server in
                let now = try await store.tick().time.sinceOrigin.milliseconds
                let manyNodes = (0..<1000).flatMap { ["n\($0)", "\(now) x"] }
                let huge = String(repeating: "x", count: 99_000)
                try await server.send(["HSET", key("nodes")] + manyNodes)
                try await server.send("HSET", key("tok:wxshop"), "token", huge)
                try await server.send("ZADD", key("changes"), "1", huge, "2", huge + "y")

                try await store.tick { $0.cursor = 0 }

                #expect(try await server.send("HLEN", key("nodes")) == .integer(1))
                #expect(try await server.send("EXISTS", key("tok:wxshop")) == .integer(0))
                #expect(try await server.send("EXISTS", key("changes")) == .integer(0))
            }
        }

        @Test func `nothing can be decrypted without the secret`() async throws {
            try await withRedis { store, server in
                try await writeAllValueTypes(to: store)

                let storedValues = try await server.send("HVALS", key("tok:wxshop")).elements.map(\.text)
                #expect(!storedValues.joined().contains("plain-"))
                #expect(try await server.send("INFO", "keyspace").text.contains("keys=5,expires=0"))

                try await withStore(.address(server.endpoint), secret: Secret("another")) { attacker in
                    let seen = try await attacker.tick(bob)
                    #expect(seen.isHeld)
                    #expect(seen.holder == nil)
                    #expect(seen.members.isEmpty)

                    let record = try #require(seen.records[0])
                    #expect(record.version == 7)
                    #expect(record.credential == nil)
                    #expect(record.lastFailure == nil)

                    #expect(try await attacker.history(.terms, limit: 9, before: .soon).isEmpty)
                }
            }
        }

        @Test func `a token cannot be decrypted in another cluster`() async throws {
            try await withRedis { store, server in
                try await store.put(credential(version: 7))
                let encrypted = try await server.send("HGET", key("tok:wxshop"), "token").text

                let otherCluster = Scripts(cluster: "other", keyring: Keyring(secret))

                #expect(otherCluster.decryptCredential(encrypted, of: shop, version: 7) == nil)
            }
        }

        @Test func `a value cannot be decrypted after it is moved`() async throws {
            try await withRedis { store, server in
                try await writeAllValueTypes(to: store)

                // Move each encrypted value to a different app, list, version, holder or name.
                try await server.send("COPY", key("tok:wxshop"), key("tok:other"))
                try await server.send("COPY", key("history:terms"), key("history:rotations"))
                try await server.send("HSET", key("tok:wxshop"), "version", "8")
                try await server.send("HSET", key("lease"), "holder", "5")
                let aliceEntry = try await server.send("HGET", key("nodes"), "a").text
                try await server.send("HSET", key("nodes"), "c", aliceEntry)

                let seen = try await store.tick(bob) { $0.reads.append(CredentialID(parsing: "other")) }
                for record in seen.records {
                    #expect(record?.credential == nil)
                    #expect(record?.lastFailure == nil)
                }
                #expect(seen.holder == nil)
                #expect(seen.members.count == 1)
                #expect(try await store.history(.rotations, limit: 9, before: .soon).isEmpty)
            }
        }

        private func writeAllValueTypes(to store: RedisStore) async throws {
            try await store.tick()
            try await store.put(credential(version: 7))
            try await store.append([1], to: .terms, before: .soon)
        }

        /// Builds an `HSET` that writes the junk in a form the scripts won't skip.
        private func command(writing junk: String, to field: String, of hash: String) -> RedisCommand {
            // Node entries have the form "TIME DESCRIPTION".
            let value = hash == "nodes" ? junk + " x" : junk
            // The window is read only if there is an open call.
            let openCall = field == "window" ? ["call", "5"] : []
            return ["HSET", key(hash), field, value] + openCall
        }

        /// Checks that a node can still acquire the lease and update the record using compare-and-set.
        private func expectRecovery(of store: RedisStore, from label: Comment) async throws {
            let seen = try await store.tick { tick in
                tick.expired = nil
                tick.cursor = 0
            }
            let leading = try await store.tick { tick in
                tick.expired = seen.leaseBeat
                tick.highestEpoch = .max
            }
            #expect(leading.holder == alice, label)
            #expect(leading.leaseBeat.epoch > 0, label)

            let begun = try await store.begin(after: leading).writtenRecord
            #expect(begun?.call == call(1), label)

            let restored = try await store.put(credential(version: 8), over: begun?.version ?? 0)
            #expect(restored?.credential == credential(version: 8), label)

            try await store.send(.store(.init(shop, callID: 1, credential: credential(version: 9))))
            let after = try await store.tick { $0.cursor = leading.cursor }
            #expect(after.changes == [shop], label)
            #expect(after.records[0]?.credential == credential(version: 9), label)
            #expect(after.members.map(\.status) == [alice], label)
            #expect(after.leaseBeat != leading.leaseBeat, label)
        }
    }
}
