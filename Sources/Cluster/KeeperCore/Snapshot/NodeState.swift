/// The part of a snapshot that does not grow with the number of apps.
package struct NodeState: Sendable {
    /// Another process that uses this node's name.
    struct DuplicateName {
        var address: String
        /// The alarm ends then, unless the process is seen again.
        var until: Instant
    }

    package var me: Member
    /// All nodes by name, including this one and those that are missing.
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
    /// The node that led last, whether or not its lease has ended.
    var holder: Member?
    var leaseEnd = Instant.origin
    /// False once a leader was seen that keeps other apps, and so may never fetch ours.
    var awaitsLeader = true

    // The store; see `StoreHealth`.

    /// When the store last confirmed everything this node knows.
    package var confirmedAt: Instant?
    /// Whether the store has been away for more than a moment.
    package var isWithoutStore = false
    var isStoreReachable = false
    var storeRefusal: StoreRefusal?
    var tickError: StoreError?
    /// When the alarm ends about data that was written without this cluster's secret.
    var foreignDataUntil = Instant.origin

    /// Whether the store answers, and refuses nothing that the tokens need.
    package var isStoreWorking: Bool { isStoreReachable && storeRefusal == nil }

    /// Whether the store has answered a tick that was sent at this moment or later.
    package func isConfirmed(since moment: Instant) -> Bool {
        guard let confirmedAt else { return false }
        return confirmedAt >= moment
    }

    /// From this moment on, answers say `stale`.
    package var staleAt: Instant {
        guard let confirmedAt else { return .origin }
        return confirmedAt + Schedule.staleAfter
    }

    /// The other nodes that were alive when the store last answered, and so could take over.
    package var peers: [Member] { members.filter { !$0.isMissing && $0.member.name != me.name }.map(\.member) }

    /// The node that leads, if its lease was renewed recently enough.
    package func leader(at now: Instant) -> Member? { now < leaseEnd ? holder : nil }

    package func isLeader(at now: Instant) -> Bool { now < leaseEnd && holder?.incarnation == me.incarnation }

    /// Whether it falls to this node to raise the alarms about apps.
    ///
    /// Without the store every node does: none can be sure that another is alive, or serves the same.
    package func reportsOnApps(at now: Instant) -> Bool { isLeader(at: now) || isWithoutStore }

    // MARK: Stepping down

    /// The answer to an operator who asks this node to step down, if there is a reason not to.
    package func refusalToStepDown(at now: Instant) -> StepDownOutcome? {
        guard isLeader(at: now) else { return .notLeader(leader(at: now)) }
        return peers.isEmpty ? .noPeer : nil
    }

    /// The answer to an operator who asked for a step-down at `start`; nil until another node leads.
    package func completedStepDown(since start: Instant) -> StepDownOutcome? {
        guard let leader = leader(at: lastEventAt), leader.name != me.name else { return nil }
        return .handedOver(to: leader.name, epoch, gap: lastEventAt - start)
    }

    // MARK: Updating

    /// Copies what readers need of the lease and the store; `Node` does so after every event.
    mutating func update(from lease: Lease, and health: StoreHealth) {
        holder = lease.holder
        leaseEnd = lease.leadsUntil
        epoch = lease.epoch

        isWithoutStore = health.isWithoutStore
        isStoreReachable = health.isStoreReachable
        storeRefusal = health.refusal
        tickError = health.tickError
    }

    /// Takes over the store's list of nodes.
    ///
    /// That list dates from before our tick, so it may lack this process or show it as missing.
    mutating func update(members listed: [SeenMember]) {
        members = listed
        let showsUsAlive = listed.contains { $0.member.incarnation == me.incarnation && !$0.isMissing }
        if showsUsAlive { return }

        let name = me.name
        members.removeAll { $0.member.name == name }
        let position = members.count { $0.member.name < name }
        members.insert(SeenMember(me, silence: .zero), at: position)
    }
}

/// What came of asking a node to step down.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum StepDownOutcome: Equatable, Codable, Sendable {
    /// `gap` is how long nobody led, as the old leader saw it.
    case handedOver(to: NodeName, Epoch, gap: Duration)
    /// Nothing was done, because another node leads or none does.
    case notLeader(Member?)
    /// Nothing was done, because no other node could take over.
    case noPeer
    /// The lease was released, but no other node has taken it yet.
    case timedOut
}
