import Basics
import Foundation
import KeeperCore
import KeeperMessages
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    @Suite struct InboxFaultTests {
        private func withInbox(
            _ arguments: [String] = [],
            _ body: (RedisInbox, RedisServer) async throws -> Void
        ) async throws {
            try await withRedis(arguments) { store, server in
                let inbox = RedisInbox(beside: store, maxBytes: 256 << 20)
                try await body(inbox, server)
                await inbox.close()
            }
        }

        private func withSentinelInbox(_ body: (RedisInbox, SentinelSet) async throws -> Void) async throws {
            try await SentinelSet.with { set in
                let route = RedisRoute.sentinel(
                    master: SentinelSet.name,
                    sentinels: set.sentinels.map(\.endpoint),
                    server: RedisEndpoint(host: "")
                )
                try await withStore(route) { store in
                    let inbox = RedisInbox(beside: store, maxBytes: 1 << 20)
                    try await body(inbox, set)
                    await inbox.close()
                }
            }
        }

        @Test func `events never take more than half of maxmemory, or leave no room for a token`() async throws {
            try await withInbox(["--maxmemory", "16mb"]) { inbox, server in
                for batch in 0..<250 {
                    _ = try await inbox.add((0..<100).map { arrival(batch * 100 + $0, size: 500) })
                }

                let report = try await inbox.report()
                #expect(report.maxBytes == 8 << 20)
                #expect(report.queues[crm]?.lostCount != 0)
                try await server.send("SET", "token", String(repeating: "x", count: 1 << 20))
            }
        }

        @Test func `events can leave a Redis that is out of memory`() async throws {
            try await withInbox { inbox, server in
                _ = try await inbox.add([arrival(1)])
                try await server.send(line: "CONFIG SET maxmemory 1")

                await #expect(throws: StoreError.rejected(.redis(.outOfMemory))) { try await inbox.add([arrival(2)]) }
                try await server.send("DEL", "wxkeeper:{test}:inbox:nodes")
                #expect(try await inbox.take() == [1])
                try await inbox.finish([1])
                #expect(try await inbox.subscribersWithEvents() == [])
            }
        }

        @Test func `a damaged file is set aside, and the report says so`() async throws {
            try await Sandbox.with { sandbox in
                try sandbox.write(String(repeating: "nonsense", count: 1000), to: "inbox.sqlite")
                let inbox = SQLiteInbox(folder: sandbox.path, maxBytes: 1 << 20)
                _ = try? await inbox.subscribersWithEvents()

                #expect(try await inbox.report().damagedAt != nil)
                #expect(try readFile(sandbox.path + "/inbox.sqlite.damaged").hasPrefix("nonsense"))
                await inbox.close()
            }
        }

        @Test func `the events of the last seconds are added again to a server that has lost them`() async throws {
            try await withInbox { inbox, server in
                _ = try await inbox.add([arrival(1), arrival(2)])
                await server.stop()
                try await server.start()

                try await eventually("the inbox works") { (try? await inbox.add([])) != nil }
                #expect(try await inbox.take() == [1, 2])
            }
        }

        @Test func `with Sentinel not even a duplicate is accepted without a replica`() async throws {
            try await withSentinelInbox { inbox, set in
                try await eventually("the event is replicated") { (try? await inbox.add([arrival(1)])) != nil }
                set.servers[1].freeze()

                await #expect(throws: StoreError.self) { try await inbox.add([arrival(1)]) }
            }
        }

        @Test func `a master that has lost events gets them all back, even while it has no replica`() async throws {
            try await withSentinelInbox { inbox, set in
                let arrivals = (1...250).map { arrival($0) }
                try await eventually("the events are replicated") { (try? await inbox.add(arrivals)) != nil }
                await set.servers[1].stop()
                try await set.servers[0].send("FLUSHALL")
                try await set.servers[0].send(line: "CLIENT KILL TYPE normal")

                try await eventually("the events are back") {
                    _ = try? await inbox.add([])
                    return (try? await inbox.report().backlog) == arrivals.count
                }
            }
        }

        @Test func `keys that a stranger has overwritten do not stop the inbox`() async throws {
            try await withInbox { inbox, server in
                for key in inbox.sharedKeys + inbox.keys(of: crm).dropFirst() {
                    try await server.send("SET", key, "nonsense")
                }
                try await server.send("XADD", inbox.keys(of: crm)[0], "*", "a", "b")

                _ = try await inbox.add([arrival(1)])
                #expect(try await inbox.take() == [1])
                try await inbox.finish([1])
                #expect(try await inbox.subscribersWithEvents() == [])
            }
        }

        @Test func `the check passes with the documented ACL, and says what a crash would lose`() async throws {
            try await withRedisServer { server in
                try await server.send(documentedACL(of: "keeper"))
                let user = RedisEndpoint(
                    host: "127.0.0.1",
                    port: server.port,
                    user: "keeper",
                    password: Secret("PASSWORD")
                )
                func check() async throws -> RedisInspection {
                    try await RedisInspection(
                        cluster: "test",
                        route: .address(user),
                        secret: secret,
                        hasMirrors: false,
                        hasSubscribers: true,
                        patience: .seconds(5)
                    )
                }

                #expect(try await check().warnings == [])
                #expect(try await check().persistence == .redisForgetsEvents)
                #expect(try await server.send("DBSIZE") == .integer(0))

                try await server.send(line: "ACL SETUSER keeper -xautoclaim")
                #expect(try await check().warnings.map(\.code) == ["inbox-unavailable"])
            }
        }

        @Test func `the documented ACL has every command of the script`() throws {
            let script = try readFile(repositoryPath + "/Sources/KeeperStore/Inbox/inbox.lua")
            let used = script.matches(of: /redis\.p?call\('(\w+)'/).map { "+" + $0.1.lowercased() }

            #expect(Set(used).subtracting(try documentedACL(of: "keeper")) == [])
        }
    }
}
