import KeeperCore
import KeeperStore

extension Store {
    @discardableResult
    func send(_ command: StoreCommand) async throws -> StoreReply {
        try await perform(command, before: .soon)
    }

    /// Sends a tick.
    ///
    /// By default, it reads the `shop` record and acquires the lease if there isn't one. Use `change` to customize it.
    @discardableResult
    func tick(_ member: NodeStatus = alice, _ change: (inout Tick) -> Void = { _ in }) async throws -> StoreReply {
        var tick = Tick(status: member)
        tick.expired = LeaseBeat()
        tick.reads = [shop]
        change(&tick)
        return try await send(.tick(tick))
    }

    /// Writes a credential and a failure, and returns the updated record.
    @discardableResult
    func put(
        _ credential: Credential = credential(version: 7),
        for id: CredentialID = shop,
        over version: UInt64 = 0
    ) async throws -> Record? {
        let put = StoreCommand.Put(
            id,
            credential: credential,
            lastFailure: FetchFailure(.unreachable(detail: Excerpt("plain-failure"))),
            expectedVersion: version,
            placeholder: call(-1)
        )
        return try await send(.put(put)).writtenRecord
    }

    /// Begins call 1 as Alice, using the revision and epoch from `tick`.
    @discardableResult
    func begin(
        _ id: CredentialID = shop,
        after tick: StoreReply,
        before deadline: ContinuousClock.Instant = .soon
    ) async throws -> StoreReply {
        let seenRecord = id == shop ? tick.records[0] : nil
        let begin = StoreCommand.Begin(
            id,
            call: call(1),
            expected: seenRecord?.revision,
            holder: alice.incarnation,
            epoch: tick.leaseBeat.epoch
        )
        return try await perform(.begin(begin), before: deadline)
    }

    /// Waits for the next hint.
    ///
    /// Returns false on timeout.
    func nextHint() async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { await hints.contains { true } }
            group.addTask {
                try? await Task.sleep(until: .soon)
                return false
            }
            defer { group.cancelAll() }
            return await group.next() == true
        }
    }
}
