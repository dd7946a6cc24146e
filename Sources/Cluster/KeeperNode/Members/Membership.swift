import Basics
import KeeperCore

/// One node's view of the members: the shared `Roster`, and what the node concludes from the heartbeats.
struct Membership {
    /// After this much silence, we time the rest of `Schedule.missingAfter` on our own clock.
    ///
    /// The store alone cannot tell, because every node looks silent after an outage, data loss or a clock jump.
    private static let suspectAfter = Duration.seconds(2)

    var roster: Roster
    /// How far the store's clock is ahead of ours.
    var storeOffset: Duration
    /// Whether this process has registered in the store's copy.
    ///
    /// Until then, another process with our name is our predecessor. Afterwards it is a duplicate, not a crash.
    var hasRegistered = false

    private var firstHeartbeatAt: Instant?
    private var silentSince: [Incarnation: Instant] = [:]
    private var absentSince: [Incarnation: Instant] = [:]

    init(roster: Roster, storeOffset: Duration) {
        self.roster = roster
        self.storeOffset = storeOffset
    }

    // MARK: Updating

    /// Brings the roster up to date, and returns the events for the history.
    mutating func observe(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        firstHeartbeatAt = firstHeartbeatAt ?? node.confirmedAt
        let events = register(node, at: now) + recordCrashes(node, at: now) + recordLosses(node, at: now)

        let previous = absentSince
        absentSince = [:]
        for entry in roster.entries.values where entry.phase != .running {
            absentSince[entry.incarnation] = previous[entry.incarnation] ?? now
        }
        return events
    }

    private mutating func register(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        // Without heartbeats, the other nodes would only declare this one lost again.
        if hasRegistered, !node.isStoreReachable, !node.isDraining { return [] }
        if mayNameBeInUse(node, at: now) { return [] }

        let me = node.me
        var hasPredecessorCrashed = false
        if !hasRegistered, let predecessor = roster.entries[me.name]?.incarnation, predecessor != me.incarnation {
            hasPredecessorCrashed = roster.recordExit(of: me.name, incarnation: predecessor, at: now + storeOffset)
        }
        roster.register(me, as: node.isDraining ? .stopped : .running, at: now + storeOffset)
        return hasPredecessorCrashed ? [.nodeCrashed(me.name)] : []
    }

    /// Whether the entry for our name belongs to another process that may still be running.
    ///
    /// At our own address, that is presumably our predecessor. At another, it gets time to send a heartbeat.
    private func mayNameBeInUse(_ node: NodeState, at now: Instant) -> Bool {
        guard let entry = roster.entries[node.me.name], !entry.phase.hasEnded else { return false }
        if entry.incarnation == node.me.incarnation { return false }
        // A node that is shutting down no longer looks for duplicates.
        if node.hasDuplicateName(at: now) || node.isDraining { return true }
        if entry.address == node.me.address { return false }

        guard let firstHeartbeatAt else { return true }
        return !node.isConfirmed(since: firstHeartbeatAt + Self.suspectAfter)
    }

    private mutating func recordCrashes(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        var events: [HistoryEvent] = []
        for member in node.members.filter(\.hasCrashed).map(\.member) {
            let isNew = roster.recordExit(of: member.name, incarnation: member.incarnation, at: now + storeOffset)
            if isNew {
                events.append(.nodeCrashed(member.name))
            }
        }
        return events
    }

    private mutating func recordLosses(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        let previous = silentSince
        silentSince = [:]
        // A node with the wrong secret is never confirmed, and cannot read the heartbeats.
        guard node.isStoreReachable, node.confirmedAt != nil else { return [] }

        let alive = node.members.filter { $0.silence < Self.suspectAfter }.map(\.member.name)
        var events: [HistoryEvent] = []
        for (name, entry) in roster.entries where entry.phase == .running && !alive.contains(name) {
            let since = previous[entry.incarnation] ?? now - Self.suspectAfter
            if now - since < Schedule.missingAfter {
                silentSince[entry.incarnation] = since
            } else {
                roster.recordLoss(of: name, lastSeenAt: since + storeOffset)
                events.append(.nodeLost(name))
            }
        }
        return events
    }

    // MARK: Reading

    /// All members, sorted by name.
    func members(_ node: NodeState, at now: Instant) -> [MemberStatus] {
        var members: [NodeName: MemberStatus] = [:]
        for (name, entry) in roster.entries where entry.phase != .removed {
            members[name] = status(of: name, entry, at: now)
        }

        for seen in node.members + [SeenMember(node.me, silence: .zero)] {
            let name = seen.member.name
            // A node's first heartbeat may arrive before its entry does.
            let hasJustStarted = !seen.isMissing && seen.member.incarnation != roster.entries[name]?.incarnation
            guard members[name]?.state == .up || hasJustStarted || name == node.me.name else { continue }

            var running = MemberStatus(seen.member, state: .up)
            running.silence = seen.silence
            running.crashAges = members[name]?.crashAges ?? []
            members[name] = running
        }
        return members.values.sorted { $0.name < $1.name }
    }

    private func status(of name: NodeName, _ entry: Roster.Entry, at now: Instant) -> MemberStatus {
        let time = now + storeOffset
        var status = MemberStatus(
            Member(name: name, incarnation: entry.incarnation, address: entry.address),
            state: .up
        )
        status.member.version = entry.version
        // An age is negative if the store's clock has gone back.
        status.crashAges = entry.crashes.map { time - $0.noticedAt }.filter { !$0.isAbove(MemberStatus.crashWindow) }
        guard entry.phase != .running else { return status }

        status.state = entry.phase == .stopped ? .stopped : .lost
        status.hasCrashed = entry.phase == .crashed
        status.absence = now - absentSince[entry.incarnation, default: now]
        status.silence = max(time - entry.changedAt, status.absence)
        status.unqueuedEvents = entry.unqueuedEvents
        return status
    }
}
