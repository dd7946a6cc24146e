import Foundation
import KeeperCore
import KeeperStore
import RedisClient
import TestSupport
import Testing

enum Backend: String {
    case file
    case redis = "redis-server"
    case valkey = "valkey-server"

    static let hasValkey = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
        .contains { FileManager.default.isExecutableFile(atPath: "\($0)/valkey-server") }
    static let servers: [Backend] = hasValkey ? [.redis, .valkey] : [.redis]
    static let all: [Backend] = [.file] + servers

    func with(_ body: (any Store) async throws -> Void) async throws {
        guard self == .file else { return try await withRedis(program: rawValue) { store, _ in try await body(store) } }
        try await Sandbox.with { folder in
            let store = try FileStore(folder: folder.path, logger: LogBook().logger)
            try await body(store)
            await store.close()
        }
    }
}

extension StoreTests {
    /// What every store does alike.
    @Suite struct Conformance {
        @Test(.enabled(if: Backend.hasValkey, "valkey-server is not on PATH, so no test covers Valkey"))
        func valkeyTakesPart() async throws {
            try await withRedisServer(program: Backend.valkey.rawValue) { server in
                let version = try await inspect(.address(server.endpoint)).version
                #expect(version?.contains("Valkey") == true)
            }
        }

        @Test(arguments: Backend.all) func randomWalkMatchesMemoryStore(backend: Backend) async throws {
            try await backend.with { store in
                var walk = Walk()
                for step in 0..<(backend == .file ? 100 : 800) {
                    let command = walk.command(step)
                    let reply = try await store.send(command)
                    if step == 0 { walk.model.server = reply.server }
                    let expected = walk.model.perform(command, at: reply.time).reply
                    try #require(reply == expected, "step \(step): \(command)")
                    if case .tick = command { walk.cursor = reply.cursor }
                }
            }
        }

        @Test(arguments: Backend.all) func changesComeInPagesWithoutGaps(backend: Backend) async throws {
            try await backend.with { store in
                let apps = (0..<200).map { CredentialID(parsing: "wx\($0)") }
                try await withThrowingDiscardingTaskGroup { group in
                    for app in apps { group.addTask { try await store.put(for: app) } }
                }
                let first = try await store.tick { $0.cursor = 0 }
                let second = try await store.tick { ($0.cursor, $0.reads) = (first.cursor, first.changes) }
                #expect(second.records.compactMap { $0?.credential }.count == Tick.pageSize)
                #expect((first.changes + second.changes).sorted() == apps.sorted())
            }
        }

        @Test(arguments: Backend.all) func takeoverWriteAndReleaseEachSendAHint(backend: Backend) async throws {
            try await backend.with { store in
                if backend != .file { try #require(await store.nextHint(), "the subscription begins with one") }
                try await store.tick()
                try #require(await store.nextHint())
                try await store.put()
                try #require(await store.nextHint())
                try await store.send(.release(alice.name))
                try #require(await store.nextHint())
            }
        }

        @Test(arguments: Backend.all) func historyKeepsTheNewestEntriesOfEachList(backend: Backend) async throws {
            try await backend.with { store in
                let longest = [UInt8](repeating: 10, count: HistoryList.longestEntry)
                for entry in [longest, longest + [0]] { try await store.append(entry, to: .rotations, before: .soon) }
                for number in UInt8(1)...210 { try await store.append([number], to: .terms, before: .soon) }
                #expect(try await store.history(.terms, limit: 2, before: .soon) == [[210], [209]])
                #expect(try await store.history(.terms, limit: 999, before: .soon).last == [11])
                #expect(try await store.history(.rotations, limit: 9, before: .soon) == [longest])
            }
        }

        @Test(arguments: Backend.all) func longestTokenFits(backend: Backend) async throws {
            try await backend.with { store in
                let longest = credential(1, token: String(repeating: "\"", count: 8192))
                let record = try await store.put(longest)
                #expect(record?.credential == longest)
            }
        }
    }
}

/// Random commands whose conditions hold more often than not.
private struct Walk {
    var model = MemoryStore(server: 0)
    var cursor: UInt64 = 0
    private var random = SplitMix64(seed: 1)

    private mutating func pick<Value>(_ values: Value...) -> Value { values.randomElement(using: &random)! }

    mutating func command(_ step: Int) -> StoreCommand {
        let app = CredentialID(parsing: "wx\(step / 30)" + pick("", "#jsapi"))
        let (record, heartbeat) = (model.records[app], model.lease.heartbeat)
        let id: Int64 = pick(1, 1 << 52, (1 << 52) - 1, 1_000_000_000_000_000)
        let open = pick(record?.call?.id ?? id, id)
        let version: UInt64 = pick(1, 1_800_000_000_000, 1_800_000_000_001)
        var member = pick(alice, bob, Member(name: alice.name, incarnation: 3, address: "http://c"))
        member.reachesWeChat = pick(true, false)
        switch step % 2 == 0 ? pick(0, 0, 0, 1, 2) : pick(2, 3, 4, 5) {
        case 0:
            var tick = Tick(member: member)
            (tick.isLeaving, tick.takesReleased) = (pick(true, false, false), pick(true, false))
            let (oldBeat, oldEpoch) = (Heartbeat(epoch: heartbeat.epoch), Heartbeat(epoch: 1, beat: heartbeat.beat))
            tick.expired = pick(nil, heartbeat, Heartbeat(), oldBeat, oldEpoch)
            tick.highestEpoch = pick(0, heartbeat.epoch + 5)
            (tick.cursor, tick.reads) = (pick(nil, 0, cursor, cursor + 1), pick([], [shop, app]))
            return .tick(tick)
        case 1: return .release(member.name)
        case 2:
            var stale = Record()
            (stale.version, stale.call) = (pick(record?.version ?? 0, version), pick(record?.call, call(id), nil))
            return .begin(
                .init(
                    app,
                    call: call(id),
                    expected: pick(record, record, stale, nil)?.revision,
                    holder: pick(model.lease.holder ?? member, member).incarnation,
                    epoch: pick(heartbeat.epoch, heartbeat.epoch, 1),
                    isInDoubt: pick(true, false, false)
                )
            )
        case 3: return .store(.init(app, callID: open, credential: credential(version, token: "token-\(step)")))
        case 4: return .finish(.init(app, callID: open))
        default:
            return .put(
                .init(
                    app,
                    credential: pick(nil, credential(version)),
                    lastFailure: pick(nil, FetchFailure(.unreachable(detail: Excerpt("失败 \(step)")))),
                    expectedVersion: pick(record?.version ?? 0, version),
                    placeholder: call(-id),
                    isInDoubt: pick(true, false, false)
                )
            )
        }
    }
}
