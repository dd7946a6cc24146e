/// Decides when to ask another node for one credential, while the store cannot deliver it.
struct Inquiry {
    /// The end of the pause after we last asked another node.
    ///
    /// There is one pause for requests to the last leader and for lookups, so each kind also holds up the other.
    private(set) var notBefore = Instant.origin

    // MARK: Requests to the last leader

    /// Until then the last leader is of no help: it cannot reach WeChat, or does not keep this account.
    private(set) var leaderUnableUntil = Instant.origin
    /// Whether to ask without waiting for the renewal or the routine check, as a node does the first time.
    private var isUrgent = true
    /// When the last leader last sent its credential, or WeChat's refusal.
    private var leaderAnsweredAt = Instant.origin

    /// When to ask the last leader; `credential` is what this node serves, if it can vouch for that.
    func nextRequest(
        for credential: Credential?,
        jitter: Double,
        nextRoutineCheck: Instant,
        _ schedule: Schedule
    ) -> Instant {
        let earliest = max(notBefore, leaderUnableUntil)
        guard let credential, !isUrgent else { return earliest }

        // The leader may answer with the same credential again and again. Asking more often as its end comes near
        // leaves time to wait in vain and then fetch it ourselves.
        let timeLeft = credential.expiresAt - leaderAnsweredAt
        let pause = min(schedule.pollPause(for: credential), timeLeft / Schedule.requestsInTimeLeft)
        let nextPoll = leaderAnsweredAt + pause

        let renewal = max(schedule.dueTime(of: credential, jitter: jitter), nextPoll)
        let wanted = min(renewal, nextRoutineCheck)
        return max(wanted, earliest)
    }

    /// Makes the next request due as soon as the pause allows, because the leader may know something that we do not.
    mutating func askLeaderSoon() {
        isUrgent = true
    }

    mutating func requestEnded(at now: Instant) {
        notBefore = now + Schedule.retryPause
    }

    mutating func leaderIsUnable(until time: Instant) {
        leaderUnableUntil = time
    }

    mutating func leaderAnswered(hasLeftUsWithoutCredential: Bool, _ context: NodeContext) {
        leaderAnsweredAt = context.now
        isUrgent = false

        // Without a credential to go by, we would ask four times a second for as long as the failure lasts.
        if hasLeftUsWithoutCredential {
            notBefore = context.now + max(Schedule.answerWait, context.checkRound)
        }
    }

    // MARK: Lookups, which go to the peers in turn

    /// The lookups in a row that got no answer at all.
    private(set) var unansweredLookups = 0
    private var lookupCount = 0

    func nextPeer(among peers: [Member]) -> Member? { peers.isEmpty ? nil : peers[lookupCount % peers.count] }

    mutating func lookupWasSent(nextAt time: Instant) {
        lookupCount += 1
        notBefore = time
    }

    mutating func lookupEnded(wasAnswered: Bool) {
        unansweredLookups = wasAnswered ? 0 : unansweredLookups + 1
    }

    mutating func restartLookups(at time: Instant) {
        unansweredLookups = 0
        notBefore = time
    }
}
