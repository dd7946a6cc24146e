/// The part of a snapshot that does not grow with the number of apps.
package struct NodeState: Sendable {
    /// Another process that uses this node's name.
    struct DuplicateName {
        var address: String
        /// When the alarm clears, unless the process is seen again.
        var until: Instant
    }

    package var me: Member
    /// The nodes with a heartbeat in the store, even an old one, sorted by name and including this one.
    package var members: [SeenMember] = []
    /// How the other nodes' configurations differ from this node's.
    package var comparison = Comparison()
    /// Whether the process is shutting down.
    package var isDraining = false
    /// When the loop last ran.
    package var lastEventAt = Instant.origin
    var duplicateName: DuplicateName?

    // The lease.

    /// The current term.
    package var epoch: Epoch = 0
    /// The node that led last, whether or not its lease has expired.
    var holder: Member?
    var leaseEnd = Instant.origin
    /// Whether readiness waits for the leader to fetch our tokens.
    ///
    /// This becomes false once we see a leader with different apps, because it may never fetch ours.
    var awaitsLeader = true

    // The store. See `StoreHealth`.

    /// When the store last confirmed that this node is up to date.
    package var confirmedAt: Instant?
    /// Whether the store has been unavailable for `Schedule.outageAfter`.
    package var isStoreUnavailable = false
    /// Whether the last tick succeeded.
    package var isStoreReachable = false
    var storeRejection: StoreRejection?
    var tickError: StoreError?
    /// When the `foreignData` alarm clears.
    var foreignDataUntil = Instant.origin

    /// Whether the store is reachable and accepts all commands that the tokens need.
    package var isStoreWorking: Bool { isStoreReachable && storeRejection == nil }

    /// Whether the store has confirmed this node's state with a tick that was sent at `moment` or later.
    package func isConfirmed(since moment: Instant) -> Bool {
        guard let confirmedAt else { return false }
        return confirmedAt >= moment
    }

    /// When responses start being marked `stale`.
    package var staleAt: Instant {
        guard let confirmedAt else { return .origin }
        return confirmedAt + Schedule.staleAfter
    }

    /// The other nodes that were alive when the store last replied, and so could take over.
    package var peers: [Member] { members.filter { !$0.isMissing && $0.member.name != me.name }.map(\.member) }

    /// Whether `name` is this node or one of its `peers`.
    package func hasHeartbeat(from name: NodeName) -> Bool { name == me.name || peers.contains { $0.name == name } }

    /// Whether another process has recently sent a heartbeat under this node's name.
    package func hasDuplicateName(at now: Instant) -> Bool {
        guard let duplicateName else { return false }
        return now < duplicateName.until
    }

    /// The current leader, or nil if there is none or its lease has expired.
    package func leader(at now: Instant) -> Member? { now < leaseEnd ? holder : nil }

    package func isLeader(at now: Instant) -> Bool { now < leaseEnd && holder?.incarnation == me.incarnation }

    /// Whether this node is responsible for raising the alarms about apps.
    ///
    /// During a store outage, every node raises them, because it cannot tell whether the others are alive or serve the
    /// same tokens.
    package func reportsOnApps(at now: Instant) -> Bool { isLeader(at: now) || isStoreUnavailable }

    // MARK: Stepping down

    /// Why this node cannot step down, or nil if it can.
    package func stepDownRejection(at now: Instant) -> StepDownOutcome? {
        guard isLeader(at: now) else { return .notLeader(leader(at: now)) }
        return peers.isEmpty ? .noPeer : nil
    }

    /// The outcome of a step-down that was requested at `start`, or nil until another node leads.
    package func completedStepDown(since start: Instant) -> StepDownOutcome? {
        guard let leader = leader(at: lastEventAt), leader.name != me.name else { return nil }
        return .handedOver(to: leader.name, epoch, gap: lastEventAt - start)
    }

    // MARK: Updating

    /// Copies the lease and store state that readers need.
    ///
    /// `Node` calls this after every event.
    mutating func update(from lease: Lease, and health: StoreHealth) {
        holder = lease.holder
        leaseEnd = lease.leadsUntil
        epoch = lease.epoch

        isStoreUnavailable = health.isStoreUnavailable
        isStoreReachable = health.isStoreReachable
        storeRejection = health.rejection
        tickError = health.tickError
    }

    /// Adopts the store's list of nodes.
    ///
    /// The list was read before our tick was applied, so it may omit this process or show it as missing.
    mutating func update(members listed: [SeenMember]) {
        members = listed
        let isListedAsAlive = listed.contains { $0.member.incarnation == me.incarnation && !$0.isMissing }
        if isListedAsAlive { return }

        let name = me.name
        members.removeAll { $0.member.name == name }
        let position = members.count { $0.member.name < name }
        members.insert(SeenMember(me, silence: .zero), at: position)
    }
}

/// The outcome of asking a node to step down.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum StepDownOutcome: Equatable, Codable, Sendable {
    /// Another node leads.
    ///
    /// `gap` is how long there was no leader, as the old leader measured it.
    case handedOver(to: NodeName, Epoch, gap: Duration)
    /// Nothing was done, because this node is not the leader.
    case notLeader(Member?)
    /// Nothing was done, because no other node could take over.
    case noPeer
    /// The lease was released, but no other node has taken it yet.
    case timedOut
}
