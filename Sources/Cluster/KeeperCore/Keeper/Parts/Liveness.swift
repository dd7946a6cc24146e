/// Whether the current token can be trusted.
///
/// A token is *in doubt* if a rotating call may have replaced it, and *dead* if WeChat has refused it. It can be both:
/// the doubt then explains the death, and only a fetch under an open call ends the doubt.
struct Liveness: Equatable {
    enum Death {
        /// It ended early although no node of this cluster replaced it, so another program probably did.
        case unexplained
        /// Nothing points to another program, or we have only a caller's or the leader's word for it.
        case explained

        var fetchCause: FetchCause { self == .unexplained ? .diedEarly : .invalid }
    }

    /// Nil unless the token counts as dead.
    ///
    /// That lasts until it is replaced, or WeChat or the leader returns it again.
    private(set) var death: Death?

    /// The earliest moment at which a call may have replaced the token; nil unless it is in doubt.
    ///
    /// WeChat keeps a replaced token alive for the overlap, so that is how long we can still promise it from then on.
    private(set) var doubtSince: Instant?

    /// When a rotating call of ours ended whose result is not in the store; nil if there is no such call.
    ///
    /// The record shows that call as open, but the store may lose the record, and a stranger may erase its marks. While
    /// this is set, we keep our doubt whatever the record says, and we mark the record again.
    private(set) var unstoredCallEnd: Instant?

    /// The unexplained deaths that this node has seen since it started, as leader or follower.
    private(set) var earlyDeaths = 0
    private(set) var lastEarlyDeath: Instant?

    var isDead: Bool { death != nil }
    var isInDoubt: Bool { doubtSince != nil }
    var hasUnstoredCall: Bool { unstoredCallEnd != nil }

    func trust(_ schedule: Schedule) -> CredentialState.Trust {
        if isDead { return .dead }
        guard let doubtSince else { return .trusted }
        return .inDoubt(promisedUntil: doubtSince + schedule.usableOverlap, shownAt: doubtSince + schedule.callTimeout)
    }

    // MARK: Doubt

    /// Puts the token in doubt, unless it already is.
    mutating func doubt(since moment: Instant) {
        doubtSince = doubtSince ?? moment
    }

    mutating func noteUnstoredCall(from start: Instant, to end: Instant) {
        doubt(since: start)
        unstoredCallEnd = end
    }

    /// Whether `credential` was fetched after our unstored call had ended, so that it replaces that call's result.
    func isUnstoredCallSuperseded(by credential: Credential) -> Bool {
        guard let unstoredCallEnd else { return false }
        return credential.fetchedAt >= unstoredCallEnd
    }

    /// Forgets our call, because its result is in the store or has been superseded.
    mutating func forgetUnstoredCall() {
        unstoredCallEnd = nil
    }

    /// Ends the doubt, unless a call of our own is the reason for it.
    mutating func clearDoubtUnlessOurs() {
        if !hasUnstoredCall {
            doubtSince = nil
        }
    }

    // MARK: Death

    mutating func noteExplainedDeath() {
        death = .explained
    }

    mutating func noteEarlyDeath(at moment: Instant) {
        death = .unexplained
        countEarlyDeath(at: moment)
    }

    mutating func takeLeadersVerdict(isDead: Bool) {
        death = isDead ? .explained : nil
    }

    /// Takes back the verdict, because WeChat has returned the token again, and it never hands out a dead one.
    mutating func revive() {
        death = nil
    }

    mutating func tokenWasReplaced(by new: Credential) {
        // The node that found the death with a probe has counted it already. The others learn of it only now.
        if new.cause == .diedEarly, death != .unexplained {
            countEarlyDeath(at: new.fetchedAt)
        }
        death = nil
    }

    private mutating func countEarlyDeath(at moment: Instant) {
        earlyDeaths += 1
        lastEarlyDeath = moment
    }
}
