import Basics
import Foundation
import KeeperCore
import Localization
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore
@testable import Storage
@testable import StoreFixtures

extension StoreTests {
    /// Redis configurations and administrative commands that occur in production.
    @Suite struct Server {
        @Test func `a flushed script is reloaded and runs once`() async throws {
            try await withRedis { store, server in
                try await store.tick()

                try await server.send("SCRIPT", "FLUSH")

                #expect(try await store.tick().leaseBeat.beat == 2)
                #expect(try await server.send("SCRIPT", "EXISTS", ScriptCall.script.digest) == .array([.integer(1)]))
            }
        }

        @Test func `begin detects a failover on the same connection`() async throws {
            try await withRedis { store, server in
                let before = try await store.tick()

                try await server.send("REPLICAOF", "127.0.0.1", "1")
                try await server.send("REPLICAOF", "NO", "ONE")

                #expect(try await store.begin(after: before).server != before.server)
            }
        }

        @Test(arguments: [false, true])
        func `a reconnect counts as a new server only if INFO is unavailable`(isRestricted: Bool) async throws {
            let renamed = isRestricted ? ["INFO", "CONFIG", "CLIENT", "SCRIPT", "PUBLISH", "SUBSCRIBE"] : []
            let arguments = renamed.flatMap { ["--rename-command", $0, "HIDDEN" + $0] }

            try await withRedis(arguments) { store, server in
                let before = try await store.tick()
                #expect(try await store.begin(after: before).server == before.server)

                await store.mainLink.current?.close()
                let after = try await store.tick()

                let isNewServer = after.server != before.server
                #expect(isNewServer == isRestricted)
                #expect(after.leaseBeat.epoch == before.leaseBeat.epoch)

                // One warning is about INFO, the other about SUBSCRIBE.
                let expectedWarningCount = isRestricted ? 2 : 0
                #expect(try await inspect(server.endpoint).warnings.count == expectedWarningCount)
            }
        }

        @Test func `the documented ACL allows every command that the scripts call`() throws {
            let acl = try documentedACL(for: "keeper").map { rule in String(rule.prefix { $0 != "|" }) }
            for match in ScriptCall.script.source.matches(of: #/redis\.p?call\('(?<command>\w+)'/#) {
                #expect(acl.contains("+" + match.command.lowercased()))
            }
        }

        @Test func `the documented user keeps working after a password change until it reconnects`() async throws {
            try await withRedisServer { server in
                try await server.send(documentedACL(for: "keeper"))
                var endpoint = server.endpoint
                endpoint.user = "keeper"
                endpoint.password = Secret("PASSWORD")
                endpoint.database = 3
                #expect(!String(reflecting: endpoint).contains("PASSWORD"))
                #expect(try await inspect(endpoint).warnings.isEmpty)

                try await withStore(.address(endpoint)) { store in
                    try await store.tick()
                    try await server.send(line: "ACL SETUSER keeper resetpass >new")
                    #expect(try await store.tick().leaseBeat.beat == 2)

                    await store.mainLink.current?.close()
                    await #expect(throws: rejected(.wrongPassword)) { try await store.tick() }

                    try await server.send(line: "ACL SETUSER keeper >PASSWORD")
                    try await eventually("the store recovers") { (try? await store.tick()) != nil }
                }
            }
        }

        @Test func `a policy that can evict our keys is logged once`() async throws {
            let log = LogRecorder()
            try await withRedis(["--maxmemory-policy", "volatile-ttl"], log: log) { store, server in
                #expect(try await inspect(server.endpoint).warnings.isEmpty)
                #expect(try await inspect(server.endpoint, hasMirrors: true).warnings.count == 1)

                let mirror = TokenMirror(
                    of: AppID("wx1"),
                    token: Token("t"),
                    timeLeft: .seconds(9),
                    expiresIn: .seconds(9),
                    keys: [MirrorKey("k", .token)]
                )
                try await store.mirror([mirror], before: .soon)
                try await eventually("the first warning") { log.lines.joined().contains("volatile-ttl; set") }

                try await server.send(line: "CONFIG SET maxmemory-policy allkeys-lru")
                try await eventually("the second warning") { log.lines.joined().contains("allkeys-lru; set") }

                #expect(log.lines.count == 3, "one connection and two warnings")
            }
        }

        @Test(.enabled(if: (try? Program.find("nutcracker")) != nil, "needs twemproxy"))
        func `an inspection passes behind twemproxy, and notices when its Redis is down`() async throws {
            try await Sandbox.with { sandbox in
                let server = try await RedisServer(in: sandbox)
                let proxy = RedisEndpoint(host: "127.0.0.1", port: try sandbox.port())
                let pool = """
                    pool:
                      listen: \(proxy.address)
                      redis: true
                      servers:
                        - \(server.endpoint.address):1
                    """
                let file = try sandbox.write(pool, to: "proxy.yaml")
                let statistics = ["--stats-addr", "127.0.0.1", "--stats-port", "\(try sandbox.port())"]
                try await sandbox.start("nutcracker", ["--conf-file", file, "--output", "/dev/null"] + statistics)
                try await eventually("the proxy listens") {
                    (try? await RedisConnector(tls: nil).connect(to: proxy).close()) != nil
                }

                #expect(try await inspect(proxy).warnings.map(\.code) == ["redis-no-subscribe"])

                await server.stop()
                let error = await #expect(throws: StoreError.self) { try await inspect(proxy) }
                #expect(error?.message.code == "redis-behind-proxy")
            }
        }

        @Test func `an inspection does not mistake a slow SUBSCRIBE for a denied one`() async throws {
            try await Sandbox.with { sandbox in
                let server = try await RedisServer(in: sandbox)
                let port = try sandbox.port()
                let proxy = try await sandbox.start(
                    TestProgram.path("slow_subscribe.py"),
                    ["\(port)", "\(server.port)"]
                )
                try await proxy.waitFor("listening")

                #expect(try await inspect(RedisEndpoint(host: "127.0.0.1", port: port)).warnings == [])
            }
        }

        @Test func `an inspection finds a token and leaves no keys behind`() async throws {
            try await withRedis { store, server in
                try await store.put()

                #expect(try await inspect(server.endpoint).clusterWithDifferentSecret == nil)

                #expect(try await server.send("DBSIZE") == .integer(2), "the record and the list of changes")
            }
        }
    }
}
