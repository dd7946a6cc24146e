import Basics

/// What `scripts.lua` does in Redis, as a plain value.
///
/// A single node keeps it in a state file, and the simulated worlds use it as their Redis. One conformance suite holds
/// both implementations to the same behaviour.
package struct MemoryStore: Sendable {
    /// The records; all that needs to survive a restart.
    package var records: [AppID: Record]
    /// Reported in every reply.
    package var server: UInt64
    /// The lease; `holder` is nil once it was released.
    package var lease: (heartbeat: Heartbeat, holder: Member?) = (Heartbeat(), nil)

    private var nodes: [(member: Member, seenAt: Instant)] = []
    /// Each record's last change, oldest first.
    private var changes: [(app: AppID, position: UInt64)] = []

    /// A store that holds these records and no lease.
    package init(server: UInt64, records: [AppID: Record] = [:]) { (self.server, self.records) = (server, records) }

    /// Runs one command at `time` on the store's clock.
    /// - Returns: the reply, and whether Redis would publish a hint that the lease or a record has changed.
    package mutating func perform(_ command: StoreCommand, at time: Instant) -> (reply: StoreReply, hints: Bool) {
        switch command {
        case .tick(let tick):
            let isTaken = renewOrTakeLease(tick, at: time)
            defer { register(tick, at: time) }
            return (read(tick, at: time), isTaken)

        case .release(let node):
            let isHolder = lease.holder?.name == node
            if isHolder { lease.holder = nil }
            return (StoreReply(server: server, time: time), isHolder)

        case .begin(let app, let call, let seen, let holder, let epoch, let isInDoubt):
            let isHolder = lease.holder?.incarnation == holder && lease.heartbeat.epoch == epoch
            return update(app, at: time) { found in
                guard isHolder, found?.revision == seen else { return nil }
                var record = found ?? Record()
                record.call = call
                if isInDoubt { record.isInDoubt = true }
                return record
            }

        case .store(let app, let call, let credential):
            return update(app, at: time) { found in
                guard var record = found else { return nil }
                // Rule 5: store only under the open call.
                if record.call?.id == call {
                    record = Record()
                    (record.version, record.credential) = (credential.version, credential)
                } else if record.version == credential.version {
                    return nil  // A retry after a lost reply.
                } else {
                    record.isInDoubt = true
                }
                return record
            }

        case .finish(let app, let call):
            return update(app, at: time) { found in
                guard var record = found, record.call?.id == call else { return nil }
                record.call = nil
                return record
            }

        case .put(let app, let credential, let failure, let version, let placeholder, let isInDoubt):
            return update(app, at: time) { found in
                var record = found ?? Record()
                guard record.version == version else { return nil }
                (record.version, record.credential, record.lastFailure) = (
                    credential?.version ?? 0, credential, failure
                )
                if found == nil { record.call = placeholder }
                if isInDoubt { record.isInDoubt = true }
                return record
            }
        }
    }

    /// Writes the record that `change` returns, if any.
    private mutating func update(_ app: AppID, at time: Instant, _ change: (Record?) -> Record?) -> (StoreReply, Bool) {
        var reply = StoreReply(server: server, time: time)
        let found = records[app]
        let changed = change(found)
        reply.records = [changed ?? found]
        guard let changed else { return (reply, false) }
        records[app] = changed
        // Positions follow the clock, so that they keep rising after the store was emptied.
        let position = max(UInt64(time.sinceOrigin.milliseconds) * 1000, (changes.last?.position ?? 0) + 1)
        if let previous = changes.lastIndex(where: { $0.app == app }) { changes.remove(at: previous) }
        changes.append((app, position))
        return (reply, true)
    }

    private mutating func renewOrTakeLease(_ tick: Tick, at time: Instant) -> Bool {
        if lease.holder?.incarnation == tick.member.incarnation {
            lease.heartbeat.beat += 1
            lease.holder = tick.member
            return false
        }
        let isReleased = lease.holder == nil && lease.heartbeat.epoch != 0
        guard isReleased && tick.takesReleased || lease.heartbeat == tick.expired else { return false }
        let epoch = max(lease.heartbeat.epoch, tick.highestEpoch, Epoch(time.sinceOrigin.wholeSeconds)) + 1
        lease = (Heartbeat(epoch: epoch, beat: 1), tick.member)
        return true
    }

    private func read(_ tick: Tick, at time: Instant) -> StoreReply {
        var reply = StoreReply(server: server, time: time)
        (reply.heartbeat, reply.isHeld, reply.holder) = (lease.heartbeat, lease.holder != nil, lease.holder)
        reply.members = nodes.map { SeenMember($0.member, silence: (time - $0.seenAt).atLeastZero) }
        reply.records = tick.reads.map { records[$0] }
        let lastSeen = changes.lastIndex { $0.position <= tick.cursor ?? .max } ?? -1
        let page = changes[(lastSeen + 1)...].prefix(Tick.pageSize)
        reply.changes = page.map(\.app)
        reply.cursor = (page.last ?? changes.last)?.position ?? 0
        return reply
    }

    private mutating func register(_ tick: Tick, at time: Instant) {
        let oldest = time - Schedule.day
        nodes.removeAll { $0.member.name == tick.member.name || $0.seenAt < oldest }
        guard !tick.isLeaving else { return }
        nodes.insert((tick.member, time), at: nodes.count { $0.member.name < tick.member.name })
    }
}
