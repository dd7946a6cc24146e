import Basics
import KeeperCore

/// Keeps the shared `Roster` up to date: registers this process, and records crashes and losses.
struct Membership {
    /// How long a running node may take to show up, for example after the store has lost its data.
    private static let gracePeriod = Duration.seconds(2)

    var roster: Roster
    /// How far the store's clock is ahead of ours.
    var storeOffset: Duration
    /// Whether this process has registered in the store's copy.
    ///
    /// Until then, another process with our name is our predecessor. Afterwards it is a duplicate, not a crash.
    var hasRegistered = false

    private var firstHeartbeatAt: Instant?
    private var absentSince: [Incarnation: Instant] = [:]

    init(roster: Roster, storeOffset: Duration) {
        self.roster = roster
        self.storeOffset = storeOffset
    }

    /// Brings the roster up to date, and returns the events for the history.
    mutating func observe(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        firstHeartbeatAt = firstHeartbeatAt ?? node.confirmedAt
        return register(node, at: now) + recordCrashes(node, at: now) + recordLosses(node, at: now)
    }

    private mutating func register(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        // A node that is cut off would only be declared lost again.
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
        return !node.isConfirmed(since: firstHeartbeatAt + Self.gracePeriod)
    }

    private mutating func recordCrashes(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        var events: [HistoryEvent] = []
        for member in node.heartbeats.filter(\.hasCrashed).map(\.status) {
            let isNew = roster.recordExit(of: member.name, incarnation: member.incarnation, at: now + storeOffset)
            if isNew {
                events.append(.nodeCrashed(member.name))
            }
        }
        return events
    }

    /// Records the members that the view has shown as lost or unknown throughout the grace period.
    private mutating func recordLosses(_ node: NodeState, at now: Instant) -> [HistoryEvent] {
        let previous = absentSince
        absentSince = [:]
        // A node with the wrong secret is never confirmed, and cannot read the heartbeats.
        guard node.isStoreReachable, node.confirmedAt != nil else { return [] }

        var events: [HistoryEvent] = []
        for status in node.view.members where status.state == .lost || status.state == .unknown {
            guard let entry = roster.entries[status.name], entry.phase == .running else { continue }
            let since = previous[entry.incarnation] ?? now
            if now - since < Self.gracePeriod {
                absentSince[entry.incarnation] = since
            } else {
                // An unknown member has left no heartbeat in the store.
                let lastSeen = status.state == .lost ? now - status.silence : since
                roster.recordLoss(of: status.name, lastSeenAt: lastSeen + storeOffset)
                events.append(.nodeLost(status.name))
            }
        }
        return events
    }
}
