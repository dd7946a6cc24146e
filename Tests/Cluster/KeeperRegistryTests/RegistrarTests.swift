import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore
import RedisClient
import Storage
import TestSupport
import Testing

@testable import KeeperRegistry

private let secret = Secret("the-secret-of-the-cluster-in-this-test")
private let logKey = "wxkeeper:{test}:registry"

private struct IdleNode: DirectoryApplier {
    func apply(_ update: DirectoryUpdate) {}
}

/// Starts and stops registrars against a real Redis server.
private struct Harness {
    let redis: RedisServer
    let sandbox: Sandbox

    static func with(_ body: (Harness) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            try await body(Harness(redis: RedisServer(in: sandbox), sandbox: sandbox))
        }
    }

    /// Starts a node's registrar, runs `body`, and stops it.
    @discardableResult
    func run<Value>(
        _ node: String,
        secret: Secret = secret,
        secondary: Secret? = nil,
        folder: String? = nil,
        _ body: (Registrar) async throws -> Value = { $0.state }
    ) async throws -> Value {
        let route = RedisRoute.address(RedisEndpoint(host: "127.0.0.1", port: redis.port))
        let store = RedisStore(cluster: "test", route: route, keyring: Keyring(secret), logger: LogRecorder().logger)
        let keyring = Keyring(secret, secondary: [secondary].compactMap(\.self))
        let copy = RegistryFile(
            folder: folder ?? "\(sandbox.path)/\(node)",
            cluster: "test",
            keyring: keyring
        )
        let log = RegistryLog(in: store, cluster: "test", keyring: keyring)
        let registrar = try await Registrar(file: makeConfiguration(), saved: SavedRegistry(reading: copy), log: log)

        return try await withThrowingDiscardingTaskGroup { group in
            group.addTask { await store.run() }
            group.addTask { await registrar.run(on: IdleNode()) }
            defer { group.cancelAll() }
            return try await body(registrar)
        }
    }

    /// Gives a node that has not started a local copy with this many audit records.
    func saveAuditRecords(_ count: Int, on node: String) async throws {
        let record = ChangeRequest.revoke("gone").record(of: .revokedClient("gone"))
        let entries = try TestRegistry().registry.entries(
            recording: Array(repeating: record, count: count),
            versionID: 1
        )
        let copy = RegistryFile(folder: "\(sandbox.path)/\(node)", cluster: "test", keyring: Keyring(secret))
        try await copy.write(entries.map(\.json))
    }

    func waitForFirstBatch() async throws {
        try await eventually("the log has records") { try await redis.run("LLEN", logKey) != "0" }
    }

    /// Each change has an audit record besides its entries.
    func waitForLog(ofLength length: Int) async throws {
        try await eventually("the log has \(length) records") { try await redis.run("LLEN", logKey) == "\(length)" }
    }
}

/// Audit records that follow everything that a test does, oldest first.
private func laterRecords(count: Int) -> [HistoryEntry] {
    let start = Date.now.unixMilliseconds + 3_600_000
    return (start..<start + count).map { time in
        var record = ChangeRequest.revoke("gone").record(of: .revokedClient("gone"))
        record.atMs = Int64(time)
        return record
    }
}

extension Registrar.State {
    fileprivate func has(client id: String) -> Bool { directory.client(id: id) != nil }
    fileprivate func accepts(_ key: String) -> Bool { directory.holder(ofKey: key) != nil }
}

@Suite(.throttled) struct RegistrarTests {
    @Test func `a node loads every change at startup, and Redis stores none in plaintext`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.putApp("wxnew")) }

            #expect(try await harness.run("b").directory.app(id: "wxnew")?.secret == Secret(appSecret))
            let grep = try await ProcessResult(
                running: "sh",
                ["-c", "redis-cli -p \(harness.redis.port) save; grep -rl wxnew ."],
                in: harness.sandbox.path
            )
            #expect(grep.output == "OK\n")
        }
    }

    @Test func `a node loads every change at startup even if its first connection times out`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.revoke("filed")) }
            try await harness.redis.run("CLIENT", "PAUSE", "1500")

            #expect(try await !harness.run("b").accepts(fileKey))
        }
    }

    @Test func `a revocation survives a Redis rollback and is written back`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                let key = try #require(try await registrar.commit(.putClient("shop")).change.key).reveal()
                try await harness.redis.run("SAVE")
                _ = try await registrar.commit(.revoke("shop"))

                await harness.redis.stop()
                try await harness.redis.start()
                try await harness.waitForLog(ofLength: 6)

                #expect(!registrar.state.accepts(key))
                #expect(try await !harness.run("new").accepts(key))
            }
        }
    }

    @Test func `one node's local copy restores the log after Redis is flushed`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.revoke("filed")) }
            try await harness.redis.run("FLUSHALL")

            try await harness.run("b") { other in
                #expect(other.state.accepts(fileKey))
                try await harness.run("a") { _ in
                    try await eventually("the revocation arrives") { !other.state.accepts(fileKey) }
                }
            }
        }
    }

    @Test func `after Redis is flushed, a revocation is written before the audit trail is back`() async throws {
        try await Harness.with { harness in
            try await harness.saveAuditRecords(Registry.maxAuditedChanges, on: "a")
            try await harness.run("a") { registrar in
                try await harness.redis.run("FLUSHALL")
                _ = try await registrar.commit(.revoke("filed"))
            }

            let registry = try await harness.run("b").registry
            #expect(registry.expiry(ofKey: Crypto.sha256(fileKey.utf8).hex) == Registry.revoked)
            #expect(registry.auditRecords.count < Registry.maxAuditedChanges)
        }
    }

    @Test func `after Redis is flushed, a client does not return without the start of its tenure`() async throws {
        try await Harness.with { harness in
            let start = try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putClient("shop"))
                await registrar.importRecords(laterRecords(count: 4000))
                return registrar.tenures.start(of: .client("shop"))
            }
            try await harness.redis.run("FLUSHALL")
            try await harness.run("a") { _ in try await harness.waitForFirstBatch() }

            let state = try await harness.run("b")
            #expect(state.has(client: "shop"))
            #expect(state.registry.auditRecords.count < 4000)
            #expect(state.registry.tenures.start(of: .client("shop")) == start)
        }
    }

    @Test func `the audit trail is written back from its newest end`() async throws {
        try await Harness.with { harness in
            let records = laterRecords(count: 4000)
            try await harness.run("a") { await $0.importRecords(records) }
            try await harness.redis.run("FLUSHALL")
            try await harness.run("a") { _ in try await harness.waitForFirstBatch() }

            let times = try await harness.run("b").registry.auditRecords.map(\.atMs).sorted()
            #expect((1..<records.count).contains(times.count))
            #expect(times == records.suffix(times.count).map(\.atMs))
        }
    }

    @Test func `an audit trail of several batches is written back in full`() async throws {
        try await Harness.with { harness in
            try await harness.saveAuditRecords(700, on: "a")
            try await harness.run("a") { _ in try await harness.waitForLog(ofLength: 700) }

            #expect(try await harness.run("b").registry.auditRecords.count == 700)
        }
    }

    @Test func `a node that missed a change catches up before it commits`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { holder in
                _ = try await holder.commit(.putClient("shop"))
                try await harness.run("b")
                let key = try #require(try await holder.commit(.rotate("shop")).change.key).reveal()
                try await harness.redis.run("FLUSHALL")

                let commit = try await harness.run("b") {
                    try await $0.commit(.putClient("shop", #"{"can":["call"]}"#))
                }

                #expect(commit.state.accepts(key))
            }
        }
    }

    @Test func `concurrent changes to one client on two nodes are all kept`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { first in
                try await harness.run("b") { second in
                    _ = try await first.commit(.putClient("shop"))
                    let commits = try await [first, second, first, second, first, second].concurrentMap { registrar in
                        try await registrar.commit(.rotate("shop"))
                    }

                    let state = try await harness.run("c")
                    #expect(commits.allSatisfy { state.accepts($0.change.key?.reveal() ?? "") })
                }
            }
        }
    }

    @Test func `an attacker who can write to Redis cannot add a client or block a change`() async throws {
        try await Harness.with { harness in
            let wrongSecret = Secret("the-secret-of-a-stranger")
            try await harness.run("stranger", secret: wrongSecret) { try await $0.commit(.putClient("intruder")) }
            try await harness.redis.run("RPUSH", logKey, "", "\u{301}\u{316} nonsense")

            try await harness.run("a") { try await $0.commit(.putClient("shop")) }

            let state = try await harness.run("b")
            #expect(state.has(client: "shop") && !state.has(client: "intruder"))
        }
    }

    @Test func `a Redis key of the wrong type is replaced`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putClient("shop"))
                try await harness.redis.run("SET", logKey, "nonsense")

                try await harness.waitForLog(ofLength: 2)
            }
        }
    }

    @Test func `the log is compacted when most of it is superseded`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putClient("shop"))
                let repeatRecord =
                    "for i = 1, 1200 do redis.call('RPUSH', KEYS[1], redis.call('LINDEX', KEYS[1], 0)) end"
                try await harness.redis.run("EVAL", repeatRecord, "1", logKey)

                try await harness.waitForLog(ofLength: 2)
                #expect(try await harness.run("b").has(client: "shop"))
            }
        }
    }

    @Test func `without Redis, a node starts from its local copy and rejects most changes`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.putClient("shop")) }
            await harness.redis.stop()

            try await harness.run("a") { registrar in
                #expect(registrar.state.has(client: "shop") && !registrar.state.acceptsChanges)
                let requests: [ChangeRequest] = [
                    try .putClient("other"), try .putClient("shop", #"{"apps":[]}"#), .rotate("shop"),
                ]
                for request in requests {
                    let rejection = await #expect(throws: ChangeRejection.self) { try await registrar.commit(request) }
                    #expect("\(try #require(rejection))".hasPrefix("storeUnavailable"))
                }
            }
        }
    }

    @Test func `a revocation without Redis survives a restart and is written back`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.putClient("shop")) }
            await harness.redis.stop()
            try await harness.run("a") { try await $0.commit(.revoke("shop")) }
            #expect(try await !harness.run("a").has(client: "shop"))

            try await harness.redis.start()
            try await harness.run("a")

            #expect(try await harness.run("b").registry.hasRemoved(.client("shop")))
        }
    }

    @Test func `a node that has never synchronized cannot revoke without Redis`() async throws {
        try await Harness.with { harness in
            await harness.redis.stop()

            try await harness.run("a") { registrar in
                #expect(!registrar.state.acceptsRevocations)
                await #expect(throws: ChangeRejection.self) { try await registrar.commit(.revoke("filed")) }
            }
        }
    }

    @Test func `a revocation commits while Redis is out of memory, and is written back`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                try await harness.redis.run("CONFIG", "SET", "maxmemory", "1")
                #expect(try await !registrar.commit(.revoke("filed")).state.accepts(fileKey))

                try await harness.redis.run("CONFIG", "SET", "maxmemory", "0")
                try await harness.waitForLog(ofLength: 2)
            }
        }
    }

    @Test func `removing an app reaches Redis even if it changes more clients than fit in a batch`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putApp("wxnew"))
                for number in 1...210 {
                    _ = try await registrar.commit(.putClient("shop\(number)", #"{"apps":["wxnew"]}"#))
                }
                _ = try await registrar.commit(.removeApp("wxnew"))
                try await harness.waitForLog(ofLength: 4 * 211)
            }

            let clients = try await harness.run("b").directory.configuration.clients
            #expect(clients.count { $0.apps == [] } == 210)
        }
    }

    @Test func `without Redis, only a node that has synchronized before trusts its empty registry`() async throws {
        try await Harness.with { harness in
            try await harness.run("old")
            await harness.redis.stop()
            try await harness.run("new")

            #expect(try await harness.run("new").directory.mayBeIncomplete)
            #expect(try await !harness.run("old").directory.mayBeIncomplete)
        }
    }

    @Test func `a change fails with a definite error when Redis is out of memory`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                try await harness.redis.run("CONFIG", "SET", "maxmemory", "1")

                let rejection = await #expect(throws: ChangeRejection.self) {
                    try await registrar.commit(.putClient("shop"))
                }

                #expect("\(try #require(rejection))".hasPrefix("storeUnavailable"))
            }
        }
    }

    @Test func `without a writable directory, a node applies changes but cannot commit any`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.putClient("shop")) }
            let file = try harness.sandbox.write("", to: "file")

            try await harness.run("b", folder: file + "/state") { registrar in
                #expect(registrar.state.has(client: "shop") && registrar.state.diskError != nil)
                await #expect(throws: ChangeRejection.self) { try await registrar.commit(.revoke("shop")) }
            }
            #expect(try await harness.run("a").has(client: "shop"))
        }
    }

    @Test func `changes are appended to the local copy, and closing it drops the superseded ones`() async throws {
        try await Harness.with { harness in
            let copy = RegistryFile(folder: harness.sandbox.path + "/a", cluster: "test", keyring: Keyring(secret))
            try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putApp("wxgone"))
                _ = try await registrar.commit(.removeApp("wxgone"))
                let entryCount = registrar.state.registry.allEntries.count
                #expect(try copy.read().records.count == entryCount + 1)

                #expect(await registrar.close() == nil)
                #expect(try copy.read().records.count == entryCount)
                #expect(try copy.read().isOpen == false)

                _ = try await registrar.commit(.putClient("late"))
                #expect(try copy.read().isOpen == false)
            }
        }
    }

    @Test func `a damaged change in the local copy stops the node`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { registrar in
                _ = try await registrar.commit(.putClient("shop"))
                _ = try await registrar.commit(.revoke("shop"))
            }
            let file = URL(filePath: harness.sandbox.path + "/a/registry")
            var bytes = try Data(contentsOf: file)
            bytes[try #require(bytes.lastIndex { $0 != 0 })] ^= 1
            try bytes.write(to: file)

            await #expect(throws: RegistryFile.Unusable.self) { try await harness.run("a") }
        }
    }

    @Test func `the secondary secret is needed only once to migrate the local copy`() async throws {
        try await Harness.with { harness in
            let next = Secret("the-next-secret-of-the-cluster")
            try await harness.run("a") { try await $0.commit(.putClient("shop")) }
            await #expect(throws: RegistryFile.Unusable.self) { try await harness.run("a", secret: next) }

            #expect(try await harness.run("b", secret: next, secondary: secret).has(client: "shop"))

            await harness.redis.stop()
            try await harness.run("a", secret: next, secondary: secret)
            #expect(try await harness.run("a", secret: next).has(client: "shop"))
        }
    }

    @Test func `reading the local copy after renaming the cluster requires the secondary secret`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.putClient("shop")) }

            func contents(secondary: Secret?) throws -> RegistryFile.Contents {
                let folder = harness.sandbox.path + "/a"
                let keyring = Keyring(secret, secondary: [secondary].compactMap(\.self))
                return try RegistryFile(folder: folder, cluster: "next", keyring: keyring).read()
            }

            #expect(throws: RegistryFile.Unusable.self) { try contents(secondary: nil) }
            #expect(try contents(secondary: secret).records.count == 2)
        }
    }

    @Test func `a node that leaves its cluster does not silently discard its local copy`() async throws {
        try await Harness.with { harness in
            try await harness.run("a") { try await $0.commit(.revoke("filed")) }

            let copy = RegistryFile(
                folder: harness.sandbox.path + "/a",
                keyring: Keyring(Secret("a-single-nodes-secret"))
            )

            #expect(throws: RegistryFile.Unusable.self) { try copy.read() }
        }
    }

    @Test func `a single node keeps its entries when it joins a cluster`() async throws {
        try await Harness.with { harness in
            try harness.sandbox.write(secret.reveal(), to: "secret")
            let store = try FileStore(folder: harness.sandbox.path, logger: LogRecorder().logger)
            let copy = RegistryFile(folder: harness.sandbox.path, keyring: store.secrets.keyring)
            var fixture = try TestRegistry()
            try await copy.write(fixture.make(.putClient("shop")).entries.map(\.json))

            await store.close()
            // The guide tells the operator to move the node's secret file and use it as the cluster secret.
            try await ProcessResult(running: "rm", [harness.sandbox.path + "/secret"]).checked()
            try await harness.run("a", folder: harness.sandbox.path)

            #expect(try await harness.run("b").has(client: "shop"))
        }
    }
}
