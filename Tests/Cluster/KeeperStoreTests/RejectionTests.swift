import Basics
import KeeperCore
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore
@testable import Storage
@testable import StoreFixtures

extension StoreTests {
    /// Error replies from Redis.
    @Suite struct Rejections {
        /// A command that makes Redis reject ticks, and the command that undoes it.
        private struct Fault {
            let reason: StoreRejection.RedisReason
            let cause: String
            let undo: String
        }

        private static let faults = [
            Fault(reason: .outOfMemory, cause: "CONFIG SET maxmemory 1", undo: "CONFIG SET maxmemory 0"),
            Fault(reason: .readOnly, cause: "REPLICAOF 127.0.0.1 1", undo: "REPLICAOF NO ONE"),
            Fault(
                reason: .tooFewReplicas,
                cause: "CONFIG SET min-replicas-to-write 1",
                undo: "CONFIG SET min-replicas-to-write 0"
            ),
            Fault(reason: .noPermission, cause: "ACL SETUSER default -hset", undo: "ACL SETUSER default +hset"),
            Fault(reason: .noPermission, cause: "ACL SETUSER default resetkeys", undo: "ACL SETUSER default allkeys"),
        ]

        private static let reasonsByErrorText: [String: StoreRejection.RedisReason] = [
            "MISCONF Redis is configured to save RDB snapshots. Commands are disabled": .cannotSave,
            "LOADING Redis is loading the dataset in memory": .loading,
            "BUSY Redis is busy running a script.": .busy,
            "MOVED 3999 10.0.0.5:6381": .clusterMode,
            "ERR Error running script (call to f_1): @user_script:9: -OOM command not allowed": .outOfMemory,
            "ERR Error running script: Write commands not allowed after non deterministic commands": .tooOld,
            "URGENT see http://evil.example": .unknownError,
        ]

        @Test(arguments: Backend.servers)
        func `the store reports why Redis rejects a command, and recovers afterwards`(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                for fault in Self.faults {
                    try await server.send(line: fault.cause)
                    let error = await #expect(throws: StoreError.self) { try await store.tick() }
                    #expect(error?.rejection?.redisReason == fault.reason)

                    try await server.send(line: fault.undo)
                    #expect(try await store.tick().holder == alice)
                }
            }
        }

        @Test func `a missing password is reported`() async throws {
            try await withRedisServer(["--requirepass", "x"]) { server in
                _ = await #expect(throws: rejected(.passwordRequired)) { try await inspect(server.endpoint) }
            }
        }

        @Test func `sending a password to a passwordless server is reported`() async throws {
            try await withRedisServer { server in
                var endpoint = server.endpoint
                endpoint.password = Secret("x")
                await #expect(throws: rejected(.passwordNotSet)) { try await inspect(endpoint) }
            }
        }

        @Test func `an unknown database is reported`() async throws {
            try await withRedisServer { server in
                var endpoint = server.endpoint
                endpoint.database = 99
                await #expect(throws: rejected(.unknownDatabase)) { try await inspect(endpoint) }
            }
        }

        @Test(arguments: reasonsByErrorText)
        func `error messages map to known reasons`(text: String, reason: StoreRejection.RedisReason) {
            #expect(StoreRejection(redisError: text, script: nil) == .redis(reason))
        }

        @Test(arguments: Backend.servers)
        func `the error names the command that a script cannot call`(backend: Backend) async throws {
            try await withRedis(["--rename-command", "TIME", "HIDDEN"], program: backend.rawValue) { store, _ in
                _ = await #expect(throws: rejected(.commandUnavailable, command: "TIME")) { try await store.tick() }
            }
        }
    }
}
