/// Decides when a leader that cannot get a token or ticket lets another node try.
///
/// The cause does not matter, because no health check notices them all: a proxy's error page, an outdated AppSecret,
/// one unreachable host. The leader hands the lease to a peer that has not led since the failure began. Once every peer
/// has had its *turn*, the lease stays. Each gets another after a pause that grows with the age of the failure, so at
/// about 1, 4, 16 and 64 minutes.
///
/// The nodes share no state for this. Each remembers when its own fetches began to fail, and when it last saw each peer
/// lead. If all nodes fail, the lease therefore returns to the first one before it rests.
struct Turns {
    /// Why a leader has given up on a credential for this turn.
    enum Failure: Hashable {
        /// This node has been unable to fetch a needed credential, or to write its record, `since` then.
        case fetch(since: Instant, expiry: Instant)
        /// A caller has reported the token, and this node could not check it.
        case check
    }

    private struct Turn {
        /// The node's status at the end of its turn.
        var status: NodeStatus
        var end: Instant
    }

    private static let minPause = Duration.seconds(60)
    /// A peer's pause is this many times the age that the failure had at its last turn.
    private static let pauseFactor = 3
    /// Failed checks give each peer one turn in this period, which limits how often a client can move the lease.
    private static let checkPeriod = Duration.seconds(60)
    /// After this many handovers in a row with ever more failing credentials, WeChat is probably down for all nodes.
    private static let outageStreak = 5

    private var lastTurns: [NodeName: Turn] = [:]
    private var checkPeriodStart: Instant?
    private var lastFailureCount = 0
    private var worseningStreak = 0

    /// The peer that should try next, or nil if the lease should stay.
    func successor(after failures: some Collection<Failure>, among peers: [NodeStatus], at now: Instant) -> NodeStatus?
    {
        let due = peers.filter { peer in failures.contains { isTurnDue(for: peer, after: $0, at: now) } }
        // A peer that has only just led has probably failed too, so it goes last even if it has no fault.
        let rested = preferredExceptRecentLeaders(among: due, at: now)
        return rested ?? due.min { lastTurnEnd(of: $0) < lastTurnEnd(of: $1) }
    }

    /// Like `preferred`, but ignores the peers that have just led.
    func preferredExceptRecentLeaders(among peers: [NodeStatus], at now: Instant) -> NodeStatus? {
        preferred(among: peers.filter { !hasJustLed($0, at: now) })
    }

    /// Of the peers with the fewest faults, the one that has waited longest.
    func preferred(among peers: [NodeStatus]) -> NodeStatus? {
        peers.min { ($0.faults.count, lastTurnEnd(of: $0)) < ($1.faults.count, lastTurnEnd(of: $1)) }
    }

    /// Notes who leads, and forgets the turns of peers that may do better now.
    mutating func observe(leader: NodeStatus?, peers: [NodeStatus], at now: Instant) {
        lastTurns = lastTurns.filter { _, turn in peers.contains { $0.isNoBetter(than: turn.status) } }
        if let leader {
            lastTurns[leader.name] = Turn(status: leader, end: now)
        }
    }

    /// Lets failed checks move the lease again, because the last report was probably true.
    mutating func recordRepair(at time: Instant) {
        if let start = checkPeriodStart, time > start {
            checkPeriodStart = nil
        }
    }

    mutating func recordHandover(after failures: some Collection<Failure>, at now: Instant) {
        if failures.contains(.check) {
            checkPeriodStart = startOfCheckPeriod(at: now)
        }
        worseningStreak = failures.count > lastFailureCount ? worseningStreak + 1 : 0
        lastFailureCount = failures.count
    }

    private func isTurnDue(for peer: NodeStatus, after failure: Failure, at now: Instant) -> Bool {
        guard let lastTurn = lastTurns[peer.name]?.end else { return true }

        switch failure {
        case .fetch(let failingSince, let expiry):
            // Once the token has expired, callers get errors, so start over.
            let since = expiry <= now ? max(failingSince, expiry) : failingSince

            // In an outage, thousands of tokens may begin to fail one by one. They must not each move the lease.
            let isOutage = worseningStreak >= Self.outageStreak
            if lastTurn < since, !isOutage { return true }

            let pause = max((lastTurn - since) * Self.pauseFactor, Self.minPause)
            return now >= lastTurn + pause
        case .check:
            return lastTurn < startOfCheckPeriod(at: now)
        }
    }

    private func startOfCheckPeriod(at now: Instant) -> Instant {
        guard let checkPeriodStart, now < checkPeriodStart + Self.checkPeriod else { return now }
        return checkPeriodStart
    }

    private func hasJustLed(_ peer: NodeStatus, at now: Instant) -> Bool {
        guard let turn = lastTurns[peer.name] else { return false }
        return now < turn.end + Self.minPause
    }

    private func lastTurnEnd(of peer: NodeStatus) -> Instant { lastTurns[peer.name]?.end ?? .origin }
}

extension NodeStatus {
    /// Whether this is the same process as before, with the same settings and at least the same faults.
    fileprivate func isNoBetter(than earlier: NodeStatus) -> Bool {
        incarnation == earlier.incarnation
            && inventoryDigest == earlier.inventoryDigest
            && earlier.faults.allSatisfy(faults.contains)
    }
}
