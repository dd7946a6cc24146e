/// Decides when to ask another node for one credential, while the store cannot deliver it.
struct Inquiry {
    /// No request goes out before this time.
    var notBefore = Instant.origin
    /// Until then the last leader is of no help: it cannot reach WeChat, or does not keep this account.
    var leaderUnableUntil = Instant.origin
    /// Whether to ask the last leader without waiting for the renewal or the watch, as a node does the first time.
    var isUrgent = true
    /// When the last leader last sent its credential, or WeChat's refusal.
    private var answeredAt = Instant.origin
    /// Counts the lookups, which go to the peers in turn.
    var turn = 0
    /// How many of those in a row got no answer at all.
    var unansweredTurns = 0

    /// When to ask the last leader.
    /// - Parameters:
    ///   - credential: what this node serves; nil if that is nothing, or a token that it cannot vouch for.
    ///   - due: when the credential needs renewing.
    ///   - watch: when the next routine check is due.
    func nextRequest(for credential: Credential?, due: Instant, watch: Instant, _ schedule: Schedule) -> Instant {
        let earliest = max(notBefore, leaderUnableUntil)
        guard let credential, !isUrgent else { return earliest }
        // The leader may answer with the same credential again and again. Asking more often as its end comes near
        // leaves time to wait in vain and then fetch it ourselves.
        let pause = min(schedule.pollPause(for: credential), (credential.expiresAt - answeredAt) / 4)
        let renewal = max(due, answeredAt + pause)
        return max(earliest, min(renewal, watch))
    }

    mutating func answered(at now: Instant) {
        answeredAt = now
        isUrgent = false
    }
}
