/// Decides when to ask another node for a credential that the store cannot provide.
struct PeerPolling {
    // MARK: Requests to the last leader

    /// The end of the pause after our last request.
    private var notBefore = Instant.origin
    /// When to try the last leader again after it was unable to fetch.
    ///
    /// That happens if it cannot reach WeChat or does not manage this account.
    private(set) var leaderUnableUntil = Instant.origin
    /// Whether to ask without waiting for the renewal or the routine check.
    ///
    /// The first request is always urgent.
    private var isUrgent = true
    /// When the last leader most recently sent its credential or WeChat's error.
    private var leaderRespondedAt = Instant.origin

    /// When to ask the last leader next.
    ///
    /// `credential` is the one that this node serves, if it is trusted.
    func nextRequest(
        for credential: Credential?,
        jitter: Double,
        nextRoutineCheck: Instant,
        _ schedule: Schedule
    ) -> Instant {
        let earliest = max(notBefore, leaderUnableUntil)
        guard let credential, !isUrgent else { return earliest }

        // The leader may keep returning the same credential. Ask more often as the expiry approaches, so that there is
        // still time to fetch it ourselves if a request goes unanswered.
        let timeLeft = credential.expiresAt - leaderRespondedAt
        let pause = min(schedule.pollPause(for: credential), timeLeft / Schedule.pollsPerRemainingLifetime)
        let nextPoll = leaderRespondedAt + pause

        let renewal = max(schedule.dueTime(of: credential, jitter: jitter), nextPoll)
        let wanted = min(renewal, nextRoutineCheck)
        return max(wanted, earliest)
    }

    /// Makes the next request due as soon as the pause allows, because the leader may have newer information.
    mutating func askLeaderSoon() {
        isUrgent = true
    }

    mutating func requestEnded(at now: Instant) {
        notBefore = now + Schedule.retryPause
    }

    mutating func markLeaderUnableToFetch(until time: Instant) {
        leaderUnableUntil = time
    }

    mutating func leaderResponded(isCredentialMissing: Bool, _ context: NodeContext) {
        leaderRespondedAt = context.now
        isUrgent = false

        // Without a credential there is no renewal time to wait for. Slow down, or we would ask four times a second
        // until the leader recovers.
        if isCredentialMissing {
            notBefore = context.now + max(Schedule.responseWait, context.checkRound)
        }
    }

    // MARK: Round-robin lookups

    private(set) var lastLookup: Instant?
    private var lookupCount = 0
    private var hasReportToShare = false

    func nextPeer(among peers: [NodeStatus]) -> NodeStatus? { peers.isEmpty ? nil : peers[lookupCount % peers.count] }

    mutating func lookupWasSent(at now: Instant) {
        lookupCount += 1
        lastLookup = now
    }

    mutating func recordReportToShare() {
        hasReportToShare = true
    }

    mutating func takeReportToShare() -> Bool {
        defer { hasReportToShare = false }
        return hasReportToShare
    }
}
