/// The part of a snapshot that does not grow with the number of apps.
package struct NodeState: Sendable {
    /// Another process that uses this node's name.
    struct DuplicateName {
        var address: String
        /// When the alarm clears, unless the process is seen again.
        var until: Instant
    }

    package var me: NodeStatus
    package var view: ClusterView
    /// The store's last list of heartbeats, including old ones.
    ///
    /// To find out who is up, use `view`.
    package var heartbeats: [SeenMember] = []
    /// When the loop last ran.
    package var lastEventAt = Instant.origin
    var duplicateName: DuplicateName?

    /// The real time between a token's routine checks, if the number of apps makes it longer than intended.
    package var stretchedWatch: Duration?

    // The faults. See `FaultDetector`.
    /// Whether the shell should make a test write every second, because this node or a peer cannot write its inbox.
    package var wantsDiskCheck = false
    /// The cause of the `wechat` fault.
    package var weChatFailure: FetchFailure?
    /// The IP address that WeChat has named, for the `address` fault.
    package var rejectedAddress: Excerpt?
    var defersToPeers = false

    // The lease.
    /// The current term.
    package var epoch: Epoch = 0
    /// The node that led last, whether or not its lease has expired.
    var holder: NodeStatus?
    var leaseEnd = Instant.origin
    /// Whether readiness waits for the leader to fetch our tokens.
    ///
    /// This becomes false once we see a leader with different apps, because it may never fetch ours.
    var awaitsLeader = true

    // The store. See `StoreHealth`.

    /// The last `StoreReply.server`, which changes when the store restarts or fails over.
    package var storeServer: UInt64?
    /// When the store last confirmed that this node is up to date.
    package var confirmedAt: Instant?
    /// Whether the store has been unavailable for `Schedule.outageAfter`.
    package var isStoreUnavailable = false
    /// Whether the last tick succeeded.
    package var isStoreReachable = false
    var storeRejection: StoreRejection?
    var tickError: StoreError?
    /// See `OutageScope.isLocal`.
    var isOutageLocal = false
    /// When the `foreignData` alarm clears.
    var foreignDataUntil = Instant.origin

    init(me: NodeStatus) {
        self.me = me
        view = MemberTracker().view(of: me, isStoreUnavailable: false, at: .origin)
    }

    /// Whether the process is shutting down.
    package var isDraining: Bool { me.isDraining }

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

    /// Whether another process has recently sent a heartbeat under this node's name.
    package func hasDuplicateName(at now: Instant) -> Bool {
        guard let duplicateName else { return false }
        return now < duplicateName.until
    }

    /// The peers whose files have other apps or clients than this node's.
    package var differingPeers: [NodeName] {
        view.peers.filter { $0.status.inventoryDigest != me.inventoryDigest }.map(\.name)
    }

    /// The current leader, or nil if there is none or its lease has expired.
    package func leader(at now: Instant) -> NodeStatus? { now < leaseEnd ? holder : nil }

    package func isLeader(at now: Instant) -> Bool { now < leaseEnd && holder?.incarnation == me.incarnation }

    // MARK: Stepping down

    /// The outcome of a step-down that this node cannot or need not make, or nil if it can go ahead.
    ///
    /// `successor` is the node that must take over, if it matters.
    package func stepDownRejection(to successor: NodeName? = nil, at now: Instant) -> StepDownOutcome? {
        guard isLeader(at: now) else { return .notLeader(leader(at: now)) }
        if successor == me.name { return .handedOver(to: me.name, epoch, gap: .zero) }
        return view.candidates.contains { successor == nil || $0.name == successor } ? nil : .noPeer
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
    case notLeader(NodeStatus?)
    /// Nothing was done, because no other node could take over.
    case noPeer
    /// The lease was released, but no other node has taken it yet.
    case timedOut
}
