import Basics
import Foundation
import RedisClient
import TestSupport

@testable import KeeperStore
@testable import Storage

/// Runs `body` with a store, whose background work runs too unless `isRunning` is false.
func withStore(
    _ route: RedisRoute,
    secret: Secret = secret,
    budgetBytes: Int = RedisBudget.defaultBytes,
    log: LogRecorder = LogRecorder(),
    lookup: @escaping RedisConnector.Lookup = RedisConnector.systemLookup,
    isRunning: Bool = true,
    _ body: (RedisStore) async throws -> Void
) async throws {
    let store = RedisStore(
        scripts: Scripts(cluster: "test", keyring: Keyring(secret)),
        route: route,
        lookup: lookup,
        budgetBytes: budgetBytes,
        logger: log.logger,
        reviewPeriod: .milliseconds(100)
    )
    try await withThrowingDiscardingTaskGroup { group in
        if isRunning {
            group.addTask { await store.run() }
        }
        defer { group.cancelAll() }
        try await body(store)
    }
    await store.close()
}

/// Runs `body` with a store backed by a new Redis server.
func withRedis(
    _ arguments: [String] = [],
    program: String = "redis-server",
    log: LogRecorder = LogRecorder(),
    _ body: (RedisStore, RedisServer) async throws -> Void
) async throws {
    try await withRedisServer(arguments, program: program) { server in
        try await withStore(.address(server.endpoint), log: log) { store in
            try await body(store, server)
        }
    }
}

/// Inspects a Redis server.
///
/// - Throws: The same `StoreError` a running node would report.
func inspect(_ endpoint: RedisEndpoint, hasMirrors: Bool = false) async throws -> RedisInspection {
    try await inspect(.address(endpoint), hasMirrors: hasMirrors)
}

func inspect(
    _ route: RedisRoute,
    hasMirrors: Bool = false,
    timeout: Duration = .seconds(20)
) async throws -> RedisInspection {
    do {
        return try await RedisInspection(
            cluster: "test",
            route: route,
            keyring: Keyring(secret),
            hasMirrors: hasMirrors,
            timeout: timeout
        )
    } catch let failure {
        throw failure.error
    }
}

/// Returns the documented `ACL SETUSER` command for a user.
func documentedACL(for user: String) throws -> RedisCommand {
    let lines = try readFile(repositoryPath + "/docs/reference/redis.md").split(separator: "\n")
    let command = lines.filter { $0.hasPrefix("ACL SETUSER \(user) ") }.joined()
    return command.replacing("{prod}", with: "{test}").components(separatedBy: " ")
}

extension RedisStore {
    /// The link used for `StoreCommand`s.
    var mainLink: RedisLink { session.master.mainLink }
}

extension RedisServer {
    var endpoint: RedisEndpoint { RedisEndpoint(host: "127.0.0.1", port: port) }

    /// Sends a command on a new connection, bypassing the store.
    @discardableResult
    func send(_ command: RedisCommand) async throws -> RedisReply {
        let connection = try await RedisConnector(tls: nil).connect(to: endpoint)
        let replies = try await connection.pipeline([command], before: .soon)
        await connection.close()
        return try replies[0].get()
    }

    @discardableResult
    func send(_ command: String...) async throws -> RedisReply {
        try await send(command)
    }

    /// Splits `line` on spaces and sends it as a command.
    func send(line: String) async throws {
        try await send(line.components(separatedBy: " "))
    }
}
