import Foundation
import KeeperCore
import KeeperStore
import RedisClient
import TestSupport
import Testing

@testable import StoreFixtures

extension StoreTests {
    /// The plaintext copies of tokens that other programs read from Redis.
    @Suite struct Mirrors {
        @Test(arguments: Backend.servers)
        func `only missing or modified mirrors are rewritten`(backend: Backend) async throws {
            // The store compares 200 keys at a time, so these make three batches.
            let keys = (0..<450).map { MirrorKey("m\($0)", .token) } + [MirrorKey("end", .end(marginSeconds: 120))]
            let expiry = ContinuousClock.now + .seconds(600)
            let tamperingCommands = [
                "DEL m0 m1",
                "LPUSH m1 t",
                "SET m2 other KEEPTTL",
                "PERSIST m200",
                "EXPIRE m201 30",
                "EXPIRE m449 9999",
                "SET end 1 KEEPTTL",
            ]

            try await withRedis(program: backend.rawValue) { store, server in
                #expect(try await writeCount(mirroring: keys, until: expiry, in: store, on: server) == 451)
                #expect(try await writeCount(mirroring: keys, until: expiry, in: store, on: server) == 0)

                for command in tamperingCommands {
                    try await server.send(line: command)
                }

                #expect(try await writeCount(mirroring: keys, until: expiry, in: store, on: server) == 7)
                #expect(try await writeCount(mirroring: keys, until: expiry, in: store, on: server) == 0)
            }
        }

        @Test func `mirrors expire with the token, and a denied key does not block the others`() async throws {
            try await withRedis { store, server in
                try await server.send(line: "ACL SETUSER default resetkeys ~m:*")
                let keys = [
                    MirrorKey("denied", .token),
                    MirrorKey("m:plain", .token),
                    MirrorKey("m:json", .quotedToken),
                    MirrorKey("m:end", .end(marginSeconds: 120)),
                ]
                let mirror = TokenMirror(
                    of: AppID("wx1"),
                    token: Token("a\"b"),
                    timeLeft: .seconds(600),
                    expiresIn: .seconds(600),
                    keys: keys
                )

                await #expect(throws: rejected(.noPermission)) { try await store.mirror([mirror], before: .soon) }

                #expect(try await server.send("GET", "m:plain").text == "a\"b")
                #expect(try await server.send("GET", "m:json").text == #""a\"b""#)

                let end = try #require(Double(try await server.send("GET", "m:end").text))
                let secondsUntilEnd = end - Date.now.timeIntervalSince1970
                #expect(secondsUntilEnd > 450)
                #expect(secondsUntilEnd <= 480)

                let ttl = try #require(try await server.send("TTL", "m:plain").integer)
                #expect((570...600).contains(ttl))
            }
        }

        @Test func `an obsolete mirror is deleted, unless another program has overwritten it`() async throws {
            try await withRedis { store, server in
                let keys = ["obsolete", "overwritten", "current"].map { MirrorKey($0, .token) }
                let mirror = TokenMirror(
                    of: AppID("wx1"),
                    token: Token("t"),
                    timeLeft: .seconds(600),
                    expiresIn: .seconds(600),
                    keys: keys
                )
                try await store.mirror([mirror], before: .soon)
                try await server.send(line: "SET overwritten theirs")

                try await store.withdrawMirrors(before: .soon) { key, _ in key != "current" }

                let values = try await server.send("MGET", "obsolete", "overwritten", "current").elements.map(\.text)
                #expect(values == ["", "theirs", "t"])
            }
        }

        /// Mirrors a token and returns the number of `SET` commands issued.
        private func writeCount(
            mirroring keys: [MirrorKey],
            until expiry: ContinuousClock.Instant,
            in store: RedisStore,
            on server: RedisServer
        ) async throws -> Int? {
            try await server.send("CONFIG", "RESETSTAT")
            let mirror = TokenMirror(
                of: AppID("wx1"),
                token: Token("t"),
                timeLeft: expiry - .now,
                expiresIn: expiry - .now,
                keys: keys
            )
            try await store.mirror([mirror], before: .soon)

            // Redis omits commands that were never called.
            let statistics = try await server.send("INFO", "commandstats").text
            guard let match = statistics.firstMatch(of: /cmdstat_set:calls=(?<count>\d+)/) else { return 0 }
            return Int(match.count)
        }
    }
}
