import Basics
import Foundation
import RedisClient
import TestSupport
import Testing

@testable import KeeperCore
@testable import KeeperStore

let secret = Secret("cluster-secret-0123456789")
let shop = CredentialID(parsing: "wxshop")
let alice = Member(name: NodeName("a"), incarnation: .max, address: "http://a:2130")
let bob = Member(name: NodeName("b"), incarnation: .max - 1, address: "http://b:2130")

func key(_ name: String) -> String { "wxkeeper:{test}:\(name)" }
func call(_ id: Int64) -> OpenCall { OpenCall(id: id, window: .milliseconds(5805)) }

func credential(_ version: UInt64, token: String = "plain-token") -> Credential {
    Credential(
        version: version,
        epoch: 1,
        token: Token(token),
        fingerprint: Fingerprint("0123456789abcdef"),
        earlier: [],
        life: .seconds(7200),
        fetchedAt: .seconds(1),
        expiresAt: .never,
        tokenType: .classic,
        cause: .due
    )
}

func refused(_ reason: StoreRefusal.RedisReason, command: String? = nil) -> StoreError {
    .rejected(.redis(reason, command: command))
}

extension ContinuousClock.Instant {
    /// A deadline that only a fault reaches.
    static var soon: Self { .now + .seconds(20) }
}

extension Store {
    @discardableResult
    func send(_ command: StoreCommand) async throws -> StoreReply { try await perform(command, before: .soon) }

    /// Reads the shop's record, and by default takes a lease that is missing.
    @discardableResult
    func tick(_ member: Member = alice, _ change: (inout Tick) -> Void = { _ in }) async throws -> StoreReply {
        var tick = Tick(member: member)
        (tick.expired, tick.reads) = (Heartbeat(), [shop])
        change(&tick)
        return try await send(.tick(tick))
    }

    @discardableResult
    func put(
        _ value: Credential = credential(7),
        for app: CredentialID = shop,
        over: UInt64 = 0
    ) async throws -> Record? {
        let failure = FetchFailure(.unreachable(detail: Excerpt("plain-trouble")))
        return try await send(
            .put(.init(app, credential: value, lastFailure: failure, expectedVersion: over, placeholder: call(-1)))
        ).records[0]
    }

    /// Opens call 1 as Alice.
    @discardableResult
    func begin(
        _ app: CredentialID = shop,
        after tick: StoreReply,
        before deadline: Deadline = .soon
    ) async throws -> StoreReply {
        let command = StoreCommand.begin(
            .init(
                app,
                call: call(1),
                expected: app == shop ? tick.records[0]?.revision : nil,
                holder: alice.incarnation,
                epoch: tick.heartbeat.epoch,
                isInDoubt: false
            )
        )
        return try await perform(command, before: deadline)
    }

    /// Whether a hint is waiting, or comes soon.
    func nextHint() async -> Bool {
        await Task { await hints.contains { true } }.value(before: .soon) ?? false
    }
}

extension RedisServer {
    var endpoint: RedisEndpoint { RedisEndpoint(host: "127.0.0.1", port: port) }

    /// Sends a command as somebody else.
    @discardableResult
    func send(_ command: String...) async throws -> RedisReply { try await send(command) }

    @discardableResult
    func send(_ command: [String]) async throws -> RedisReply {
        let connection = try await RedisConnection(to: endpoint, tls: nil)
        let replies = try await connection.pipeline([command], before: .soon)
        await connection.close()
        return try replies[0].get()
    }
}

/// Runs `body` with a running store.
func withStore(
    _ route: RedisRoute,
    secret: Secret = secret,
    log: LogBook = LogBook(),
    lookup: @escaping RedisConnection.Lookup = RedisConnection.dns,
    _ body: (RedisStore) async throws -> Void
) async throws {
    let store = RedisStore(
        Scripts(cluster: "test", secret: secret),
        route: route,
        logger: log.logger,
        reviewPeriod: .milliseconds(100),
        lookup: lookup
    )
    try await withThrowingDiscardingTaskGroup { group in
        group.addTask { await store.run() }
        defer { group.cancelAll() }
        try await body(store)
    }
}

/// Runs `body` with a store on a server of its own.
func withRedis(
    _ arguments: [String] = [],
    program: String = "redis-server",
    log: LogBook = LogBook(),
    _ body: (RedisStore, RedisServer) async throws -> Void
) async throws {
    try await withRedisServer(arguments, program: program) { server in
        try await withStore(.address(server.endpoint), log: log) { try await body($0, server) }
    }
}

func inspect(_ route: RedisRoute, hasMirrors: Bool = false) async throws -> RedisInspection {
    do {
        return try await RedisInspection(
            cluster: "test",
            route: route,
            secret: secret,
            hasMirrors: hasMirrors,
            patience: .seconds(5)
        )
    } catch {
        throw error.error
    }
}

/// The `ACL SETUSER` line of the documentation for this user.
func documentedACL(of user: String) throws -> [String] {
    let lines = try readFile(repositoryPath + "/docs/redis.md").split(separator: "\n").filter {
        $0.hasPrefix("ACL SETUSER \(user) ")
    }
    return lines.joined().replacing("{prod}", with: "{test}").components(separatedBy: " ")
}

/// The suites take turns, because all stores of a process share one thread and have one second to connect.
@Suite(.serialized) enum StoreTests {}
