import KeeperConfiguration
import KeeperCore
import KeeperStore
import TestSupport
import Testing

@testable import StoreFixtures

extension StoreTests {
    /// Behaviour that all stores have in common.
    @Suite struct Conformance {
        @Test(.enabled(if: Backend.hasValkey, "valkey-server is not on PATH, so no test covers Valkey"))
        func `the Valkey backend runs a real Valkey server`() async throws {
            try await withRedisServer(program: Backend.valkey.rawValue) { server in
                let version = try await inspect(server.endpoint).version
                #expect(version?.contains("Valkey") == true)
            }
        }

        @Test(arguments: Backend.all)
        func `replies to random commands match the in-memory store`(backend: Backend) async throws {
            // Run fewer steps against the file store, since most of them block on disk I/O.
            let stepCount = backend == .file ? 100 : 800

            try await backend.with { store in
                var generator = CommandGenerator()
                for step in 0..<stepCount {
                    let command = generator.command(step)
                    let reply = try await store.send(command)
                    if step == 0 {
                        generator.model.server = reply.server
                    }

                    let expected = generator.model.perform(command, at: reply.time).reply
                    try #require(reply == expected, "step \(step): \(command)")

                    if case .tick = command {
                        generator.cursor = reply.cursor
                    }
                }
            }
        }

        @Test(arguments: Backend.all)
        func `changes are paginated without gaps`(backend: Backend) async throws {
            try await backend.with { store in
                let ids = (0..<200).map { CredentialID(parsing: "wx\($0)") }
                try await withThrowingDiscardingTaskGroup { group in
                    for id in ids {
                        group.addTask { try await store.put(for: id) }
                    }
                }

                let first = try await store.tick { $0.cursor = 0 }
                let second = try await store.tick { tick in
                    tick.cursor = first.cursor
                    tick.reads = first.changes
                }

                #expect(second.records.compactMap { $0?.credential }.count == Tick.pageSize)
                #expect((first.changes + second.changes).sorted() == ids.sorted())
            }
        }

        @Test(arguments: Backend.all)
        func `a takeover, a write and a release each send a hint`(backend: Backend) async throws {
            try await backend.with { store in
                if backend != .file {
                    try #require(await store.nextHint(), "subscribing sends an initial hint")
                }

                try await store.tick()
                try #require(await store.nextHint())

                try await store.put()
                try #require(await store.nextHint())

                try await store.send(.release(alice.name))
                try #require(await store.nextHint())
            }
        }

        @Test(arguments: Backend.all)
        func `history keeps the newest entries of each list`(backend: Backend) async throws {
            try await backend.with { store in
                let largest = [UInt8](repeating: UInt8(ascii: "\n"), count: HistoryList.maxEntryBytes)
                let tooLarge = largest + [0]
                try await store.append(largest, to: .rotations, before: .soon)
                try await store.append(tooLarge, to: .rotations, before: .soon)
                for number in UInt8(1)...210 {
                    try await store.append([number], to: .terms, before: .soon)
                }

                #expect(try await store.history(.terms, limit: 2, before: .soon) == [[210], [209]])
                #expect(try await store.history(.terms, limit: 999, before: .soon).last == [11])
                #expect(try await store.history(.rotations, limit: 9, before: .soon) == [largest])
            }
        }

        @Test(arguments: Backend.all)
        func `a token of the maximum size can be stored`(backend: Backend) async throws {
            try await backend.with { store in
                // JSON needs two bytes for each quotation mark.
                let largest = credential(version: 1, token: String(repeating: "\"", count: 8192))

                let record = try await store.put(largest)

                #expect(record?.credential == largest)
            }
        }
    }
}

/// Generates random commands, most of which satisfy their preconditions.
private struct CommandGenerator {
    /// The random inputs for a single step.
    private struct Choices {
        let id: CredentialID
        let record: Record?
        let newCallID: OpenCall.ID
        /// A call id that may or may not match the record's open call.
        let claimedCallID: OpenCall.ID
        let version: UInt64
        let sender: NodeStatus
    }

    private enum Kind {
        case tick, release, begin, store, finish, put
    }

    /// The reference implementation that provides the expected replies.
    var model = MemoryStore(server: 0)
    /// The cursor returned by the last tick.
    var cursor: UInt64 = 0
    private var random = SplitMix64(seed: 1)

    mutating func command(_ step: Int) -> StoreCommand {
        let choices = choose(for: step)
        let kind: Kind =
            if step.isMultiple(of: 2) {
                pick(.tick, .tick, .tick, .release, .begin)
            } else {
                pick(.begin, .store, .finish, .put)
            }

        switch kind {
        case .tick:
            return .tick(tick(choices))
        case .release:
            return .release(choices.sender.name)
        case .begin:
            return .begin(begin(choices))
        case .store:
            let credential = credential(version: choices.version, token: "token-\(step)")
            return .store(.init(choices.id, callID: choices.claimedCallID, credential: credential))
        case .finish:
            return .finish(.init(choices.id, callID: choices.claimedCallID))
        case .put:
            return .put(put(choices, step: step))
        }
    }

    private mutating func choose(for step: Int) -> Choices {
        // Switch to a new app periodically, so that missing records are covered too.
        let id = CredentialID(parsing: "wx\(step / 30)" + pick("", "#jsapi"))
        let record = model.records[id]

        // Lua is prone to rounding these numbers or printing them in scientific notation.
        let newCallID: OpenCall.ID = pick(1, 1 << 52, (1 << 52) - 1, 1_000_000_000_000_000)
        let claimedCallID = pick(record?.call?.id ?? newCallID, newCallID)
        let version: UInt64 = pick(1, 1_800_000_000_000, 1_800_000_000_001)

        let restartedAlice = NodeStatus(name: alice.name, incarnation: 3, address: "http://c")
        var sender = pick(alice, bob, restartedAlice)
        sender.isReady = pick(true, false)

        return Choices(
            id: id,
            record: record,
            newCallID: newCallID,
            claimedCallID: claimedCallID,
            version: version,
            sender: sender
        )
    }

    private mutating func tick(_ choices: Choices) -> Tick {
        let leaseBeat = model.lease.leaseBeat
        let oldBeat = LeaseBeat(epoch: leaseBeat.epoch)
        let oldEpoch = LeaseBeat(epoch: 1, beat: leaseBeat.beat)

        var tick = Tick(status: choices.sender)
        tick.isLeaving = pick(true, false, false)
        tick.releasesLease = pick(true, false, false)
        tick.expired = pick(nil, leaseBeat, LeaseBeat(), oldBeat, oldEpoch)
        tick.highestEpoch = pick(0, leaseBeat.epoch + 5)
        tick.cursor = pick(nil, 0, cursor, cursor + 1)
        tick.reads = pick([], [shop, choices.id])
        return tick
    }

    private mutating func begin(_ choices: Choices) -> StoreCommand.Begin {
        let record = choices.record
        let epoch = model.lease.leaseBeat.epoch

        var stale = Record()
        stale.version = pick(record?.version ?? 0, choices.version)
        stale.call = pick(record?.call, call(choices.newCallID), nil)

        return StoreCommand.Begin(
            choices.id,
            call: call(choices.newCallID),
            expected: pick(record, record, stale, nil)?.revision,
            holder: pick(model.lease.holder ?? choices.sender, choices.sender).incarnation,
            epoch: pick(epoch, epoch, 1),
            isInDoubt: pick(true, false, false)
        )
    }

    private mutating func put(_ choices: Choices, step: Int) -> StoreCommand.Put {
        StoreCommand.Put(
            choices.id,
            credential: pick(nil, credential(version: choices.version)),
            lastFailure: pick(nil, FetchFailure(.unreachable(detail: Excerpt("失败 \(step)")))),
            expectedVersion: pick(choices.record?.version ?? 0, choices.version),
            placeholder: call(-choices.newCallID),
            isInDoubt: pick(true, false, false)
        )
    }

    /// Picks a value at random.
    ///
    /// Repeat a value to give it more weight.
    private mutating func pick<Value>(_ values: Value...) -> Value {
        values.randomElement(using: &random)!
    }
}
