/// Elects the leader, using the same algorithm as client-go's `leaderelection`.
///
/// The holder increments a counter on every tick. A node that has seen the same heartbeat for `ttl` on its own clock
/// takes the lease with a compare-and-set. A released lease is taken in the same way, but without that wait.
///
/// The lease only avoids duplicate work, and safety does not depend on it. Two nodes may both believe that they lead,
/// and `CallGuard` still keeps their calls from overlapping.
struct Lease {
    /// The node last seen holding the lease, or nil if the lease is free or its holder's entry cannot be decrypted.
    private(set) var holder: NodeStatus?
    /// When the holder stops being treated as the leader.
    ///
    /// On a follower this is `acquirableAt`, and on the leader it is earlier.
    private(set) var leadsUntil = Instant.origin
    private(set) var epoch: Epoch = 0
    /// When this node learned of its current term.
    private(set) var termStart = Instant.origin
    /// When this node may take the lease if the heartbeat does not change.
    private(set) var acquirableAt = Instant.never
    private(set) var admission = Admission.undecided

    private var isMine = false
    private var leaseBeat = LeaseBeat.missing
    private var isReleased = false
    /// Like `holder`, but kept after a release.
    private var lastHolder: NodeStatus?
    /// After resigning, this node does not try to take the lease until this time.
    private var cooldownEnd = Instant.origin

    func isLeader(at now: Instant) -> Bool { isMine && now < leadsUntil }

    /// Whether this node has resigned, and may not hold the lease again yet.
    func hasResigned(at now: Instant) -> Bool { now < cooldownEnd }

    /// Fills in the tick's conditions for acquiring the lease.
    func bid(with tick: inout Tick, at now: Instant) {
        guard !hasResigned(at: now), admission.mayLead else { return }
        tick.highestEpoch = epoch

        // If the lease key disappears, its holder takes it back, so that eviction in Redis does not change the leader.
        if isMine || !hasSeenTerm {
            tick.expired = .missing
        } else if now >= acquirableAt {
            tick.expired = leaseBeat
        }
    }

    /// Updates the lease from the store's reply to a tick.
    /// - Returns: whether this node has begun a new term.
    mutating func observe(_ reply: StoreReply, sentAt: Instant, _ context: inout NodeContext) -> Bool {
        defer { lastHolder = reply.holder ?? lastHolder }
        admission.observe(reply, at: context.now)
        guard reply.holder?.incarnation == context.incarnation else {
            follow(reply, &context)
            return false
        }
        guard !hasResigned(at: context.now) else {
            disown(reply, context)
            return false
        }
        return lead(reply, sentAt: sentAt, &context)
    }

    /// Handles a reply that shows this node as the holder.
    private mutating func lead(_ reply: StoreReply, sentAt: Instant, _ context: inout NodeContext) -> Bool {
        let isNewTerm = holder?.incarnation != context.incarnation || reply.leaseBeat.epoch != epoch
        if isNewTerm {
            termStart = context.now
            // Do not report a takeover if we only recreated our own lease after its key disappeared.
            if !isLeader(at: context.now) {
                context.note(.tookLease(reply.leaseBeat.epoch, from: lastHolder?.name, endOfPreviousTerm(in: reply)))
            }
        }

        observeHeartbeat(of: reply, context)
        isMine = true
        holder = reply.holder
        epoch = leaseBeat.epoch
        // The leader counts the TTL from before it sent its tick, and followers count from after they got their reply.
        // So the leader stops leading before any follower takes over.
        leadsUntil = sentAt + context.schedule.ttl
        return isNewTerm
    }

    /// Handles a reply that still shows this node as the holder, to a tick that was sent before it resigned.
    private mutating func disown(_ reply: StoreReply, _ context: NodeContext) {
        observeHeartbeat(of: reply, context)
        assumeLeader(nil)
    }

    /// Handles a reply that shows another holder, or none.
    private mutating func follow(_ reply: StoreReply, _ context: inout NodeContext) {
        let wasMine = isMine
        if wasMine {
            context.note(.lostLease(epoch))
        }
        if let other = reply.holder, other.incarnation != holder?.incarnation {
            context.note(.follows(other, reply.leaseBeat.epoch))
        }

        observeHeartbeat(of: reply, context)

        // If the lease key has disappeared, a follower keeps following the holder, which is about to take it back.
        if leaseBeat == .missing, !wasMine { return }
        if isReleased {
            observeRelease(in: reply, context)
        }
        assumeLeader(reply.holder)
    }

    /// Makes the lease available at once, unless its holder has named another successor.
    private mutating func observeRelease(in reply: StoreReply, _ context: NodeContext) {
        let successor = reply.members.compactMap(\.status.handover).first { $0.epoch == leaseBeat.epoch }?.successor
        let isForUs = successor == context.incarnation
        let delay = isForUs || successor == nil ? .zero : context.schedule.headStart
        acquirableAt = min(acquirableAt, context.now + delay)

        let isLeaving = cooldownEnd == .never
        if isForUs, !isLeaving {
            cooldownEnd = context.now
        }
    }

    /// Treats `leader` as the lease holder until the lease expires.
    private mutating func assumeLeader(_ leader: NodeStatus?) {
        isMine = false
        holder = leader
        epoch = leaseBeat.epoch
        leadsUntil = acquirableAt
    }

    /// Stops leading immediately.
    ///
    /// The next tick releases the lease. Calls in progress can continue, because the next leader sees them as open in
    /// their records and waits.
    mutating func resign(_ reason: Notice.Resignation, _ context: inout NodeContext) {
        let returnsAt = reason == .leaving ? .never : context.now + Schedule.stepDownCooldown
        cooldownEnd = max(cooldownEnd, returnsAt)
        guard isMine else { return }

        isMine = false
        holder = nil
        context.note(.resigned(epoch, reason))
    }

    private var hasSeenTerm: Bool { epoch != 0 }

    private func endOfPreviousTerm(in reply: StoreReply) -> Notice.TermEnd {
        guard hasSeenTerm else { return .unknown }
        let previous = reply.members.first { $0.status.incarnation == lastHolder?.incarnation }
        if previous?.hasCrashed == true { return .crashed }
        return isReleased ? .released : .expired
    }

    /// Restarts the lease's expiry timer if the heartbeat shows that its holder is alive.
    private mutating func observeHeartbeat(of reply: StoreReply, _ context: NodeContext) {
        isReleased = !reply.isHeld && reply.leaseBeat != .missing
        guard reply.leaseBeat != leaseBeat else { return }
        leaseBeat = reply.leaseBeat

        let isFirstHeartbeat = acquirableAt == .never
        if isFirstHeartbeat || !Self.isReplay(reply) {
            acquirableAt = context.now + context.schedule.ttl
        }
    }

    /// Whether the heartbeat changed although the holder's timestamp is old.
    ///
    /// Any Redis client can increment the beat, but only the holder can encrypt a current timestamp.
    private static func isReplay(_ reply: StoreReply) -> Bool {
        // A holder whose entry cannot be decrypted may be a live node with a different `cluster.secret`. If we took its
        // lease, two groups of nodes would replace each other's tokens, so its beat always counts.
        guard let holder = reply.holder else { return false }
        return reply.time - holder.tickedAt > Schedule.maxStampAge
    }
}
