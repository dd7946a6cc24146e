/// Decides which node works, with the algorithm of client-go's `leaderelection`.
///
/// The holder's tick increments a counter. A node that has seen the same heartbeat for `ttl` on its own clock takes the
/// lease by compare-and-set. The lease only saves duplicate effort: two nodes may both believe that they lead, and
/// `CallGuard` keeps their calls apart all the same.
struct Lease {
    /// The node last seen holding the lease; nil if it is free or held by a stranger.
    private(set) var holder: Member?
    /// The holder counts as leader until then.
    private(set) var end = Instant.origin
    private(set) var epoch: Epoch = 0
    /// When this node learned of its current term.
    private(set) var termStart = Instant.origin
    /// Whether the store shows this node as holder although it has resigned.
    var needsRelease = false

    private var isMine = false
    private var heartbeat = Heartbeat.missing
    /// When the heartbeat will have stood still for `ttl`.
    private(set) var expiresAt = Instant.never
    private var abstainsUntil = Instant.origin
    private var unfitUntil = Instant.origin
    private var failedCalls = 0

    func isLeader(at now: Instant) -> Bool { isMine && now < end }
    func reachesWeChat(at now: Instant) -> Bool { now >= unfitUntil }

    /// Tells the store under which conditions this tick takes the lease.
    /// - Parameter defers: whether a released lease is left to the others; one that has expired is taken all the same.
    func bid(with tick: inout Tick, peers: @autoclosure () -> [Member], defers: Bool, at now: Instant) {
        guard now >= abstainsUntil else { return }
        tick.highestEpoch = epoch
        let isAsFitAsAny = reachesWeChat(at: now) || !peers().contains(where: \.reachesWeChat)
        tick.takesReleased = isAsFitAsAny && !defers
        // A lease that vanishes goes back to its holder, so that a Redis that evicts keys does not change the leader.
        if isMine || epoch == 0 {
            tick.expired = .missing
        } else if now >= expiresAt {
            tick.expired = heartbeat
        }
    }

    /// Takes in the lease as a tick left it.
    mutating func observe(_ reply: StoreReply, sentAt: Instant, _ context: inout NodeContext) {
        let now = context.now
        let showsMe = reply.holder?.incarnation == context.incarnation
        needsRelease = showsMe && now < abstainsUntil
        let leads = showsMe && !needsRelease
        let isNewTerm = reply.heartbeat.epoch != epoch || reply.holder?.incarnation != holder?.incarnation

        if leads, isNewTerm {
            termStart = now
            let previous: Notice.TermEnd = epoch == 0 ? .unknown : sentAt >= expiresAt ? .expired : .released
            if !isLeader(at: now) { context.note(.tookLease(reply.heartbeat.epoch, from: holder?.name, previous)) }
        }
        if isMine, !leads { context.note(.lostLease(epoch)) }
        if !showsMe, let other = reply.holder, other.incarnation != holder?.incarnation {
            context.note(.follows(other, reply.heartbeat.epoch))
        }

        // Anyone who can write to Redis can increment the beat, but only the holder can seal the time.
        let isReplay = reply.time - (reply.holder?.tickedAt ?? .never) > Schedule.stampPeriod * 3
        if reply.heartbeat != heartbeat, !isReplay || expiresAt == .never { expiresAt = now + context.schedule.ttl }
        heartbeat = reply.heartbeat
        guard heartbeat != .missing || isMine else { return }
        (isMine, epoch, holder) = (leads, heartbeat.epoch, needsRelease ? nil : reply.holder)
        end = leads ? sentAt + context.schedule.ttl : expiresAt
    }

    /// Stops leading at once; the release follows the next tick.
    ///
    /// Calls under way may go on, because the successor finds them open in their records.
    mutating func resign(_ reason: Notice.Resignation, _ context: inout NodeContext) {
        abstainsUntil = max(abstainsUntil, reason == .leaving ? .never : context.now + Schedule.abstention)
        guard isMine else { return }
        (isMine, holder) = (false, nil)
        context.note(.resigned(epoch, reason))
    }

    /// Notes how a call to WeChat went.
    /// - Returns: whether another node should try instead.
    mutating func noteContact(_ contact: Contact, at now: Instant) -> Bool {
        guard contact != .untried else { return false }
        failedCalls = contact == .failed ? failedCalls + 1 : 0
        guard contact == .addressRejected || failedCalls >= Schedule.failuresBeforeResigning else { return false }
        unfitUntil = now + Schedule.unfitPeriod
        return true
    }
}
