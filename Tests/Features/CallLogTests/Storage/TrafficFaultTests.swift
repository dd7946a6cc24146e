import Basics
import Foundation
import KeeperCore
import RedisClient
import Storage
import TestSupport
import Testing

@testable import CallLog
@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    /// Checks that traffic data never crowds out tokens and that the store recovers from corrupt data.
    @Suite struct TrafficFaultTests {
        @Test func `a nearly full Redis rejects traffic data but still accepts tokens`() async throws {
            try await withRedis { store, server in
                let traffic = RedisTrafficStore(in: store.session)
                try await traffic.append("before", count: 1, to: .failed)
                try await server.send(line: "SETRANGE ballast 16000000 x")
                let info = try await server.send("INFO", "memory")
                let used = try #require(info.text.firstMatch(of: /used_memory:(\d+)/).flatMap { Int($0.1) })
                try await server.send(line: "CONFIG SET maxmemory \(used * 5 / 4)")

                await #expect(throws: rejected(.outOfMemory)) { try await traffic.append("x", count: 1, to: .failed) }
                await #expect(throws: rejected(.outOfMemory)) { try await traffic.count(["a"]) }
                #expect(try await traffic.texts(of: .failed) == ["before"])
                #expect(try await store.tick().isHeld)
                #expect(!store.session.budget.value.isSuspended)
                await traffic.close()
            }
        }

        @Test func `every traffic key has a TTL`() async throws {
            try await withRedisTraffic { store, server in
                try await store.append("batch", count: 1, to: .failed)
                try await store.count(["a"], owner: "shop")
                _ = try await store.replace([RecordSwap(id: "a", old: "", new: "seen")])

                var days: [String: Int64] = [:]
                for name in try await server.send("KEYS", "*").elements.map(\.text) {
                    days[name] = try await server.send("TTL", name).integer.map { ($0 + 3600) / 86_400 }
                }
                let expected: [String: Int64] = [
                    key("calls:failed"): 30, key("usage:1"): 31, key("usage:1:owners"): 31, key("seen:a"): 90,
                    key("seen"): 90, key("seen:since"): 90, key("usage:since"): 31,
                ]
                #expect(days == expected)
            }
        }

        @Test(arguments: [
            ["SET calls:failed x", "SET usage:1 x", "SET usage:1:owners x", "LPUSH seen:a x"],
            [
                "ZADD calls:failed +inf x -5 y 1.5 z", "HSET usage:1 a x b 1", "HSET usage:1:owners shop -1",
                "SET seen:a é",
            ],
        ])
        func `invalid data in Redis is overwritten or ignored`(commands: [String]) async throws {
            try await withRedisTraffic { store, server in
                for command in commands {
                    var words = command.components(separatedBy: " ")
                    words[1] = key(words[1])
                    try await server.send(words)
                }
                #expect(try await store.texts(of: .failed).isEmpty)
                #expect(try await store.keyUses(of: ["a"]) == [""])

                try await store.append("batch", count: 1, to: .failed)
                try await store.count(["a"], owner: "shop")
                #expect(try await store.texts(of: .failed) == ["batch"])
                #expect(try await store.allRows().mapValues(\.counts.calls) == ["a": 1])
                #expect(try await store.replace([RecordSwap(id: "a", old: "", new: "seen")]).isEmpty)
            }
        }

        @Test func `the documented ACL allows every command in the traffic script`() throws {
            let acl = try documentedACL(for: "keeper")
            for match in String(utf8: PackageResources.traffic_lua).matches(of: #/redis\.p?call\('(?<command>\w+)'/#) {
                #expect(acl.contains("+" + match.command.lowercased()))
            }
        }

        @Test func `the live check fails and cleans up if Redis lacks a required command`() async throws {
            try await withRedis(["--rename-command", "HSCAN", "HIDDEN"]) { store, server in
                await #expect(throws: rejected(.commandUnavailable)) {
                    try await RedisTrafficStore.check(in: store.session)
                }
                let keyCount = try await server.send("DBSIZE").integer
                #expect(keyCount == 0)
            }
        }

        @Test func `the SQLite files are private and survive a restart`() async throws {
            try await Sandbox.with { sandbox in
                let first = SQLiteTrafficStore(folder: sandbox.path)
                try await first.append("batch", count: 1, to: .failed)
                for name in ["traffic.sqlite", "traffic.sqlite-wal", "traffic.sqlite-shm"] {
                    let attributes = try FileManager.default.attributesOfItem(atPath: "\(sandbox.path)/\(name)")
                    #expect(attributes[.posixPermissions] as? Int == 0o600)
                }
                await first.close()

                #expect(try await SQLiteTrafficStore(folder: sandbox.path).texts(of: .failed) == ["batch"])
            }
        }

        @Test func `SQLite deletes usage older than thirty days`() async throws {
            try await Backend.file.withTraffic { store in
                for day in [1, 2, 32] {
                    try await store.count(["a"], day: day)
                }
                #expect(try await store.allRows(day: 1).isEmpty)
                #expect(try await store.allRows(day: 2).count == 1)
            }
        }

        @Test func `a corrupt database fails one command and is then recreated`() async throws {
            try await Sandbox.with { sandbox in
                try sandbox.write(String(repeating: "not a database ", count: 500), to: "traffic.sqlite")
                let store = SQLiteTrafficStore(folder: sandbox.path)

                await #expect(throws: StoreError.self) { try await store.append("lost", count: 1, to: .failed) }
                try await store.append("kept", count: 1, to: .failed)
                #expect(try await store.texts(of: .failed) == ["kept"])
            }
        }

        @Test func `the database is not created on a nearly full disk`() async throws {
            try await Sandbox.with { sandbox in
                let store = SQLiteTrafficStore(folder: sandbox.path, minFreeBytes: .max)
                let path = sandbox.path + "/traffic.sqlite"

                await #expect(throws: StoreError.rejected(.file(.lowOnSpace, path: path))) {
                    try await store.count(["a"])
                }
                #expect(!FileManager.default.fileExists(atPath: path))
            }
        }
    }
}
