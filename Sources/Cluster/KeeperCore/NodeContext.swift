import Basics

/// What `Node` passes to its parts while they handle one event: the time, the cluster's state and a list of actions.
struct NodeContext {
    let schedule: Schedule
    let name: NodeName
    let incarnation: Incarnation
    let fingerprint: @Sendable (Token) -> Fingerprint
    var random: SplitMix64
    var situation: Situation
    var view: ClusterView
    var turns = Turns()
    /// By `corpid`.
    var ticketBudgets: [String: TicketBudget] = [:]

    var now = Instant.origin
    /// How far the store's clock is ahead of ours.
    ///
    /// The estimate can be slightly too low.
    var storeOffset = Duration.zero
    /// False until the store has replied to a tick.
    var knowsStoreOffset = false
    var appCount = 0
    /// The node that led last, whether or not its lease has expired, or the one that acts for it.
    ///
    /// See `Duty`.
    var lastLeader: NodeStatus?
    var leaseEnd = Instant.origin
    /// When this node last lost the store.
    var outageStart = Instant.origin
    /// When we sent the oldest request that the last leader has not responded to.
    var unansweredSince: Instant?
    /// The number of callers waiting for a response, across all credentials.
    ///
    /// `CredentialPool.ask` increments it for every caller, even one that is rejected, and `respond` decrements it.
    var waiterCount = 0
    /// The actions for the shell to perform after this event.
    var actions: [Action] = []

    /// The time it takes to check every app once.
    var checkRound: Duration { Schedule.checkSpacing * appCount }

    var hasLeader: Bool { lastLeader != nil && now < leaseEnd }

    /// The node that led last, unless that is this one.
    var otherLastLeader: NodeStatus? { lastLeader?.incarnation == incarnation ? nil : lastLeader }

    /// When this node stops waiting for the last leader's response and starts fetching by itself.
    var leaderResponseDeadline: Instant {
        guard let unansweredSince else { return .never }
        return unansweredSince + Schedule.responseWait
    }

    var callDeadline: Instant { now + schedule.callTimeout }

    /// When a token that was checked just now is due for its next routine check.
    ///
    /// Apps that started together would stay together. So if there are many, they are spread over the interval in
    /// batches, and `jitter` picks the batch.
    func nextWatch(_ policy: TokenPolicy, jitter: Double) -> Instant {
        let wanted = schedule.watch ?? policy.watchInterval
        guard wanted != .zero else { return .never }
        let interval = max(wanted, checkRound)
        guard appCount > Schedule.maxUnspreadChecks else { return now + interval }

        let batchCount = (Double(appCount) / Double(Schedule.checksPerBatch)).rounded(.up)
        let batch = (jitter * batchCount).rounded(.down)
        let offset = interval.scaled(by: batch / batchCount)
        let round = ((now.sinceOrigin - offset) / interval).rounded(.down)
        return Instant(interval.scaled(by: round + 1) + offset) + .milliseconds(1)
    }

    /// The real time between routine checks, or nil unless there are too many apps for the intended one.
    func stretchedWatch(for types: Set<TokenType>) -> Duration? {
        let isStretched = types.contains { type in
            let wanted = schedule.watch ?? type.policy.watchInterval
            return wanted != .zero && wanted < checkRound
        }
        return isStretched ? checkRound : nil
    }

    /// Like `nextWatch`, but with the shorter interval that an isolated node uses.
    var nextFastCheck: Instant { now + max(schedule.fastCheckInterval, checkRound) }

    /// The peer whose turn it is.
    func successor(after failures: some Collection<Turns.Failure>) -> NodeStatus? {
        turns.successor(after: failures, among: eligibleCandidates, at: now)
    }

    /// The peer that should lead because no follower can reach this node, or nil if the lease should stay.
    ///
    /// Requires at least two followers, all of which must agree, or the lease could go to one whose own network is bad.
    /// Ignores our own `unreachablePeers`, which lists every peer if our link is bad in both directions.
    var successorIfUnreachable: NodeStatus? {
        let followers = view.candidates
        guard followers.count >= 2, followers.allSatisfy({ $0.unreachablePeers.contains(name) }) else { return nil }

        let unreachable = Set(followers.flatMap(\.unreachablePeers))
        let healthy = eligibleCandidates.filter { $0.faults.isEmpty && !unreachable.contains($0.name) }
        return turns.preferredExceptRecentLeaders(among: healthy, at: now)
    }

    /// The candidates that could do this node's work.
    ///
    /// A peer with fewer apps could not, because it would neither fetch the missing tokens nor hand back.
    private var eligibleCandidates: [NodeStatus] { view.candidates.filter { $0.hasStore && $0.appCount >= appCount } }

    func storeTime(at moment: Instant) -> Instant? { knowsStoreOffset ? moment + storeOffset : nil }

    /// A random number from 1 to 2^52.
    mutating func newCallID() -> OpenCall.ID { OpenCall.ID(random.next() >> 12) + 1 }

    mutating func send(_ command: StoreCommand) { actions.append(.send(command)) }

    mutating func note(_ notice: Notice) { actions.append(.note(notice)) }

    mutating func forward(_ request: RefreshRequest, to node: NodeStatus) -> Forward {
        let forward = Forward(request: request, node: node, sentAt: now)
        actions.append(.forward(forward))
        return forward
    }

    /// Starts the timeout for the leader's response, unless it is already running.
    ///
    /// When it expires, this node starts fetching by itself.
    mutating func awaitLeader() {
        unansweredSince = unansweredSince ?? now
    }

    mutating func respond(to waiter: WaiterID, with response: RefreshResponse) {
        waiterCount -= 1
        actions.append(.respond(waiter, response))
    }
}
