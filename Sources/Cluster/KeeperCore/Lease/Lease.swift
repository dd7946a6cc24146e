/// Decides which node works, with the algorithm of client-go's `leaderelection`.
///
/// The holder's tick increments a counter. A node that has seen the same heartbeat for `ttl` on its own clock takes the
/// lease by compare-and-set. The lease only saves duplicate effort: two nodes may both believe that they lead, and
/// `CallGuard` keeps their calls apart all the same.
struct Lease {
    /// The node last seen holding the lease; nil if it is free or held by a stranger.
    private(set) var holder: Member?
    /// The holder counts as leader until then, which is `takeableAt` on a follower and earlier on the leader.
    private(set) var leadsUntil = Instant.origin
    private(set) var epoch: Epoch = 0
    /// When this node learned of its current term.
    private(set) var termStart = Instant.origin
    /// When the heartbeat will have stood still for `ttl`, so that this node may take the lease.
    private(set) var takeableAt = Instant.never
    /// Whether the store shows this node as holder although it has resigned.
    private(set) var needsRelease = false

    private var isMine = false
    private var heartbeat = Heartbeat.missing
    /// After resigning, this node does not bid until then.
    private var abstainsUntil = Instant.origin
    /// After WeChat was out of its reach, this node leaves a released lease to the others until then.
    private var unfitUntil = Instant.origin
    /// The calls in a row that did not reach WeChat, for whichever app.
    private var failedCalls = 0

    func isLeader(at now: Instant) -> Bool { isMine && now < leadsUntil }

    func reachesWeChat(at now: Instant) -> Bool { now >= unfitUntil }

    /// Tells the store under which conditions this tick takes the lease.
    ///
    /// With `defers`, a released lease is left to the others; one that has expired is taken all the same.
    func bid(with tick: inout Tick, peers: [Member], defers: Bool, at now: Instant) {
        guard now >= abstainsUntil else { return }
        tick.highestEpoch = epoch

        let isAsFitAsAny = reachesWeChat(at: now) || !peers.contains(where: \.reachesWeChat)
        tick.takesReleased = isAsFitAsAny && !defers

        // A lease that vanishes goes back to its holder, so that a Redis that evicts keys does not change the leader.
        if isMine || !hasSeenTerm {
            tick.expired = .missing
        } else if now >= takeableAt {
            tick.expired = heartbeat
        }
    }

    /// Takes in the lease as a tick left it.
    /// - Returns: whether a term of this node has begun.
    mutating func observe(_ reply: StoreReply, sentAt: Instant, _ context: inout NodeContext) -> Bool {
        guard reply.holder?.incarnation == context.incarnation else {
            follow(reply, &context)
            return false
        }
        guard context.now >= abstainsUntil else {
            disown(reply, context)
            return false
        }
        return lead(reply, sentAt: sentAt, &context)
    }

    /// The store shows this node as the holder.
    private mutating func lead(_ reply: StoreReply, sentAt: Instant, _ context: inout NodeContext) -> Bool {
        let isNewTerm = holder?.incarnation != context.incarnation || reply.heartbeat.epoch != epoch
        if isNewTerm {
            termStart = context.now
            // Taking back a lease that vanished under us is not worth a notice.
            if !isLeader(at: context.now) {
                context.note(.tookLease(reply.heartbeat.epoch, from: holder?.name, endOfPreviousTerm(at: sentAt)))
            }
        }

        observeHeartbeat(of: reply, context)
        needsRelease = false
        isMine = true
        holder = reply.holder
        epoch = heartbeat.epoch
        // The leader counts from before its tick and the others from after theirs, so the leader stops first.
        leadsUntil = sentAt + context.schedule.ttl
        return isNewTerm
    }

    /// The store shows this node as the holder, but it has resigned since, and has yet to release the lease.
    private mutating func disown(_ reply: StoreReply, _ context: NodeContext) {
        observeHeartbeat(of: reply, context)
        needsRelease = true
        believe(in: nil)
    }

    /// The store shows another holder, or none.
    private mutating func follow(_ reply: StoreReply, _ context: inout NodeContext) {
        let wasMine = isMine
        if wasMine {
            context.note(.lostLease(epoch))
        }
        if let other = reply.holder, other.incarnation != holder?.incarnation {
            context.note(.follows(other, reply.heartbeat.epoch))
        }

        observeHeartbeat(of: reply, context)
        needsRelease = false

        // If the lease has vanished, a follower goes on believing in its holder, who is about to take it back.
        if heartbeat == .missing, !wasMine { return }
        believe(in: reply.holder)
    }

    /// Takes another node, or none, for the leader until the lease can be taken.
    private mutating func believe(in leader: Member?) {
        isMine = false
        holder = leader
        epoch = heartbeat.epoch
        leadsUntil = takeableAt
    }

    mutating func releaseWasSent() {
        needsRelease = false
    }

    /// Stops leading at once; the release follows the next tick.
    ///
    /// Calls under way may go on, because the successor finds them open in their records.
    mutating func resign(_ reason: Notice.Resignation, _ context: inout NodeContext) {
        let returnsAt = reason == .leaving ? .never : context.now + Schedule.abstention
        abstainsUntil = max(abstainsUntil, returnsAt)
        guard isMine else { return }

        isMine = false
        holder = nil
        context.note(.resigned(epoch, reason))
    }

    /// Notes how a call to WeChat went.
    /// - Returns: whether another node should try instead.
    mutating func noteContact(_ contact: Contact, at now: Instant) -> Bool {
        guard contact != .untried else { return false }
        failedCalls = contact == .failed ? failedCalls + 1 : 0

        let isUnfit = contact == .addressRejected || failedCalls >= Schedule.failuresBeforeResigning
        if isUnfit {
            unfitUntil = now + Schedule.unfitPeriod
        }
        return isUnfit
    }

    private var hasSeenTerm: Bool { epoch != 0 }

    private func endOfPreviousTerm(at takeover: Instant) -> Notice.TermEnd {
        guard hasSeenTerm else { return .unknown }
        return takeover >= takeableAt ? .expired : .released
    }

    /// Starts the wait for the lease's expiry afresh if its holder has shown a sign of life.
    private mutating func observeHeartbeat(of reply: StoreReply, _ context: NodeContext) {
        guard reply.heartbeat != heartbeat else { return }
        heartbeat = reply.heartbeat

        let isFirstHeartbeat = takeableAt == .never
        if isFirstHeartbeat || !Self.isReplay(reply) {
            takeableAt = context.now + context.schedule.ttl
        }
    }

    /// Anyone who can write to Redis can increment the beat, but only the holder can seal the time.
    private static func isReplay(_ reply: StoreReply) -> Bool {
        // A holder whose seal does not open may be a live node with another `cluster.secret`. Taking its lease would
        // make two groups of nodes replace each other's tokens, so its beat always counts.
        guard let holder = reply.holder else { return false }
        return reply.time - holder.tickedAt > Schedule.maxStampAge
    }
}
