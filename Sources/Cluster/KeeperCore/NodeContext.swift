/// What `Node` lends its parts while they handle one event: the time, the state of the cluster, a list of actions.
struct NodeContext {
    let schedule: Schedule
    let incarnation: Incarnation
    let fingerprint: @Sendable (Token) -> Fingerprint
    var random: SplitMix64
    var situation: Situation

    var now = Instant.origin
    /// How far the store's clock is ahead of ours, or slightly less.
    var storeOffset = Duration.zero
    /// False until the store has answered a tick.
    var knowsStoreOffset = false
    /// The time it takes to check every app once.
    var checkRound = Duration.zero
    /// The node that led last, whether or not its lease has ended.
    var lastLeader: Member?
    var leaseEnd = Instant.origin
    /// See `NodeState.peers`.
    var peers: [Member] = []
    /// When we sent the first request that the last leader has not answered since.
    var unansweredSince: Instant?
    /// The callers who have asked and have no answer yet, for all credentials together.
    ///
    /// `CredentialPool.ask` counts each one in, even one that is turned away, and `answer` counts it out.
    var waiterCount = 0
    /// What the shell is to do after this event.
    var actions: [Action] = []

    var hasLeader: Bool { lastLeader != nil && now < leaseEnd }

    /// The node that led last, unless that is this one.
    var otherLastLeader: Member? { lastLeader?.incarnation == incarnation ? nil : lastLeader }

    /// When this node stops waiting for the last leader's answer, and fetches for itself.
    var leaderAnswerDeadline: Instant {
        guard let unansweredSince else { return .never }
        return unansweredSince + Schedule.answerWait
    }

    var callDeadline: Instant { now + schedule.callTimeout }

    /// When a token that was checked just now is due for its next routine check.
    var nextWatch: Instant { schedule.watch == .zero ? .never : now + max(schedule.watch, checkRound) }

    /// The same for the more frequent checks of an isolated node.
    var nextCloseWatch: Instant { now + max(schedule.closeWatch, checkRound) }

    func storeTime(at moment: Instant) -> Instant? { knowsStoreOffset ? moment + storeOffset : nil }

    /// A random number from 1 to 2^52.
    mutating func newCallID() -> OpenCall.ID { OpenCall.ID(random.next() >> 12) + 1 }

    mutating func send(_ command: StoreCommand) { actions.append(.send(command)) }

    mutating func note(_ notice: Notice) { actions.append(.note(notice)) }

    mutating func forward(_ request: RefreshRequest, to node: Member) -> Forward {
        let forward = Forward(request: request, node: node, sentAt: now)
        actions.append(.forward(forward))
        return forward
    }

    /// Starts the wait after which this node fetches for itself, unless it has begun already.
    mutating func awaitLeader() {
        unansweredSince = unansweredSince ?? now
    }

    mutating func answer(_ waiter: WaiterID, _ answer: RefreshAnswer) {
        waiterCount -= 1
        actions.append(.answer(waiter, answer))
    }
}
