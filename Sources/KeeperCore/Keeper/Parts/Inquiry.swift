/// Decides when to ask another node for one credential, while the store cannot deliver it.
struct Inquiry {
    /// Neither a request to the last leader nor a lookup goes out before this time.
    var notBefore = Instant.origin

    // MARK: Requests to the last leader

    /// Until then the last leader is of no help: it cannot reach WeChat, or does not keep this account.
    var leaderUnableUntil = Instant.origin
    /// Whether to ask without waiting for the renewal or the routine check, as a node does the first time.
    var isUrgent = true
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
        let pause = min(schedule.pollPause(for: credential), (credential.expiresAt - leaderAnsweredAt) / 4)
        let renewal = max(schedule.dueTime(of: credential, jitter: jitter), leaderAnsweredAt + pause)
        return max(earliest, min(renewal, nextRoutineCheck))
    }

    mutating func leaderAnswered(at now: Instant) {
        leaderAnsweredAt = now
        isUrgent = false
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
