/// What `Node` lends its parts while they handle one event: the time, the state of the cluster, a list of actions.
struct Context {
    /// The facts that every app's plan depends on; when one changes, all apps plan again.
    struct Situation: Equatable {
        /// This node's term; nil unless it leads.
        var term: Epoch?
        var termStart = Instant.origin
        /// Read only by `==`: waiting callers are forwarded to each new holder.
        var holder: Incarnation?
        /// When this node first heard from the current store.
        var storeChangedAt = Instant.never
        /// The longest W of any node we have seen; they differ during a rolling change of the settings.
        var longestCallWindow: Duration
        var isStoreReachable = false
        /// Whether the node has been out of touch for so long that a replaced token may be about to die.
        var isIsolated = false
        /// Whether ticks have been failing for `Schedule.outageAfter`.
        var isWithoutStore = false
        /// Whether another node led last, and has not left us without an answer for `Schedule.answerWait`.
        var canAskLeader = false
        /// Whether the leader serves something that it has not yet fetched again, so that a record may be outdated.
        var leaderHasProvisional = false

        var isLeader: Bool { term != nil }
    }

    let schedule: Schedule
    let incarnation: Incarnation
    let fingerprint: @Sendable (Token) -> Fingerprint
    var random: SplitMix64
    var situation: Situation

    var now = Instant.origin
    /// How far the store's clock is ahead of ours, or slightly less.
    var storeOffset = Duration.zero
    /// The time it takes to check every app once.
    var checkRound = Duration.zero
    /// The node that led last, whether or not its lease has ended.
    var lastLeader: Member?
    /// The nodes as the store last listed them.
    var members: [SeenMember] = []
    /// When we sent the first request that the last leader has not answered since; `.never` if there is none.
    var unansweredSince = Instant.never
    var waiterCount = 0
    var actions: [Action] = []

    /// The other nodes that were alive when the store last answered.
    var peers: [Member] { members.filter { !$0.isMissing && $0.member.incarnation != incarnation }.map(\.member) }
    var callDeadline: Instant { now + schedule.callTimeout }
    var nextWatch: Instant { schedule.watch == .zero ? .never : now + max(schedule.watch, checkRound) }
    var nextCloseWatch: Instant { now + max(schedule.closeWatch, checkRound) }

    mutating func newCallID() -> OpenCall.ID { OpenCall.ID(random.next() >> 12) + 1 }
    mutating func send(_ command: StoreCommand) { actions.append(.send(command)) }
    mutating func note(_ notice: Notice) { actions.append(.note(notice)) }

    /// Sends a request to another node.
    mutating func forward(_ request: RefreshRequest, to node: Member) -> Forward {
        let forward = Forward(request: request, node: node, sentAt: now)
        actions.append(.forward(forward))
        return forward
    }

    /// Starts the wait after which this node fetches for itself, unless it has begun already.
    mutating func awaitLeader() { unansweredSince = min(unansweredSince, now) }

    mutating func answer(_ waiter: WaiterID, _ answer: RefreshAnswer) {
        waiterCount -= 1
        actions.append(.answer(waiter, answer))
    }
}
