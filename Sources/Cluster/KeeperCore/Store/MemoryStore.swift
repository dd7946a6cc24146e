import Basics

/// An in-memory implementation of `scripts.lua`, as a plain value.
///
/// A single node persists it in a state file, and the simulation uses it in place of Redis. One conformance suite
/// checks that both implementations behave the same.
package struct MemoryStore: Sendable {
    package struct Outcome: Sendable {
        package var reply: StoreReply
        /// Whether a record was written or the lease holder changed, in which case Redis would publish a hint.
        package var hasChanged: Bool
    }

    package struct StoredLease: Sendable {
        package var leaseBeat = LeaseBeat.missing
        /// Nil once the lease has been released.
        package var holder: NodeStatus?

        package init() {}
    }

    private struct Registration {
        var status: NodeStatus
        var seenAt: Instant
    }

    private struct Change {
        var id: CredentialID
        var position: UInt64
    }

    /// The stored records.
    ///
    /// They are the only state that must survive a restart.
    package var records: [CredentialID: Record]
    /// See `StoreReply.server`.
    package var server: UInt64
    package var lease = StoredLease()

    /// Sorted by name.
    private var nodes: [Registration] = []
    /// Each record's last change, oldest first.
    private var changes: [Change] = []

    package init(server: UInt64, records: [CredentialID: Record] = [:]) {
        self.server = server
        self.records = records
    }

    /// Runs one command at `time` on the store's clock.
    package mutating func perform(_ command: StoreCommand, at time: Instant) -> Outcome {
        switch command {
        case .tick(let tick): perform(tick, at: time)
        case .release(let node): release(heldBy: node, at: time)
        case .begin(let begin): write(record(after: begin), to: begin.credentialID, at: time)
        case .store(let store): write(record(after: store), to: store.credentialID, at: time)
        case .finish(let finish): write(record(after: finish), to: finish.credentialID, at: time)
        case .put(let put): write(record(after: put), to: put.credentialID, at: time)
        }
    }

    // MARK: Records

    // Each of these returns the updated record, or nil if the command does not change it.

    private func record(after begin: StoreCommand.Begin) -> Record? {
        let found = records[begin.credentialID]
        let isFromHolder = lease.holder?.incarnation == begin.holder && lease.leaseBeat.epoch == begin.epoch
        guard isFromHolder, found?.revision == begin.expected else { return nil }

        var record = found ?? Record()
        record.call = begin.call
        if begin.isInDoubt {
            record.isInDoubt = true
        }
        return record
    }

    /// Enforces rule 5 of `CallGuard`: store only under the open call.
    ///
    /// If the call is no longer the open one, another call may have run since, and either token could be the live one.
    /// The record keeps its token and is marked as in doubt, so that the leader fetches again.
    private func record(after store: StoreCommand.Store) -> Record? {
        guard var record = records[store.credentialID] else { return nil }
        let version = Record.version(holding: store.credential)

        if record.call?.id == store.callID {
            var cleared = Record()
            cleared.version = version
            cleared.credential = store.credential
            return cleared
        }

        let isRetryAfterLostReply = record.version == version
        if isRetryAfterLostReply { return nil }

        record.isInDoubt = true
        return record
    }

    private func record(after finish: StoreCommand.Finish) -> Record? {
        guard var record = records[finish.credentialID], record.call?.id == finish.callID else { return nil }
        record.call = nil
        return record
    }

    private func record(after put: StoreCommand.Put) -> Record? {
        let found = records[put.credentialID]
        var record = found ?? Record()
        guard record.version == put.expectedVersion else { return nil }

        record.version = Record.version(holding: put.credential)
        record.credential = put.credential
        record.lastFailure = put.lastFailure
        if found == nil {
            record.call = put.placeholder
        }
        if put.isInDoubt {
            record.isInDoubt = true
        }
        return record
    }

    /// Writes `record` unless it is nil, and replies with the stored record.
    private mutating func write(_ record: Record?, to id: CredentialID, at time: Instant) -> Outcome {
        if let record {
            records[id] = record
            recordChange(of: id, at: time)
        }
        var reply = StoreReply(server: server, time: time)
        reply.records = [records[id]]
        return Outcome(reply: reply, hasChanged: record != nil)
    }

    private mutating func recordChange(of id: CredentialID, at time: Instant) {
        // Positions are based on the clock, so that they keep increasing after the store is emptied.
        let lastPosition = changes.last?.position ?? 0
        let position = max(UInt64(time.sinceOrigin.milliseconds) * 1000, lastPosition + 1)

        if let previous = changes.lastIndex(where: { $0.id == id }) {
            changes.remove(at: previous)
        }
        changes.append(Change(id: id, position: position))
    }

    // MARK: The lease and the list of nodes

    private mutating func perform(_ tick: Tick, at time: Instant) -> Outcome {
        let isFromHolder = lease.holder?.incarnation == tick.status.incarnation
        var hasHolderChanged = false
        if isFromHolder, tick.releasesLease {
            lease.holder = nil
            hasHolderChanged = true
        } else if isFromHolder {
            lease.leaseBeat.beat += 1
            lease.holder = tick.status
        } else if lease.leaseBeat == tick.expired {
            // Using the clock keeps epochs increasing even if the store and all nodes have lost the last one.
            let previousEpoch = max(lease.leaseBeat.epoch, tick.highestEpoch, Epoch(time.sinceOrigin.wholeSeconds))
            lease.leaseBeat = LeaseBeat(epoch: previousEpoch + 1, beat: 1)
            lease.holder = tick.status
            hasHolderChanged = true
        }

        let reply = reply(to: tick, at: time)
        register(tick, at: time)
        return Outcome(reply: reply, hasChanged: hasHolderChanged)
    }

    private mutating func release(heldBy node: NodeName, at time: Instant) -> Outcome {
        let isHolder = lease.holder?.name == node
        if isHolder {
            lease.holder = nil
        }
        return Outcome(reply: StoreReply(server: server, time: time), hasChanged: isHolder)
    }

    private func reply(to tick: Tick, at time: Instant) -> StoreReply {
        let page = changes(after: tick.cursor).prefix(Tick.pageSize)
        let lastChange = page.last ?? changes.last

        var reply = StoreReply(server: server, time: time)
        reply.leaseBeat = lease.leaseBeat
        reply.isHeld = lease.holder != nil
        reply.holder = lease.holder
        reply.members = nodes.map { SeenMember($0.status, silence: (time - $0.seenAt).atLeastZero) }
        reply.records = tick.reads.map { records[$0] }
        reply.changes = page.map(\.id)
        reply.cursor = lastChange?.position ?? 0
        return reply
    }

    private func changes(after cursor: UInt64?) -> ArraySlice<Change> {
        guard let cursor else { return [] }
        guard let lastSeen = changes.lastIndex(where: { $0.position <= cursor }) else { return changes[...] }
        return changes[(lastSeen + 1)...]
    }

    private mutating func register(_ tick: Tick, at time: Instant) {
        let name = tick.status.name
        let oldestListed = time - Schedule.day
        nodes.removeAll { $0.status.name == name || $0.seenAt < oldestListed }
        guard !tick.isLeaving else { return }

        let position = nodes.count { $0.status.name < name }
        nodes.insert(Registration(status: tick.status, seenAt: time), at: position)
    }
}
