/// When to check whether a token still works, and what the last checks showed.
struct Watch {
    /// What WeChat said about a token that a caller reported, unless it said that the token is dead.
    struct Verdict {
        /// Until then it answers all reports of that token, so that callers cannot use up the quota for probes.
        var until: Instant
        /// Why WeChat could not tell; nil if the token works.
        var failure: FetchFailure?
    }

    /// Why a probe showed neither that the token works nor that it is dead.
    enum ProbeFailure {
        /// WeChat refused the question, which at least shows that this node reaches it.
        case refused
        case addressRejected
        /// WeChat was busy or out of reach, so the next probe may well succeed.
        case transient
    }

    /// Every fetch and every probe moves this on by `Schedule.watch`.
    private(set) var nextRoutineCheck = Instant.never
    /// A probe out of turn: after a takeover, after two lost answers in a row, and again and again while isolated.
    private(set) var nextExtraCheck = Instant.never

    private(set) var lastProbeEnd: Instant?
    /// The probes in a row that have failed.
    private(set) var failedProbes = 0
    private(set) var lastProbeFailure: ProbeFailure?
    private(set) var verdict: Verdict?

    mutating func requestExtraCheck(at time: Instant, _ schedule: Schedule) {
        // A lease that keeps moving must not cause a flood of probes.
        let earliest = lastProbeEnd.map { $0 + schedule.closeWatch } ?? .origin
        nextExtraCheck = min(nextExtraCheck, max(time, earliest))
        nextRoutineCheck = max(nextRoutineCheck, nextExtraCheck)
        failedProbes = 0
    }

    /// Asks for a probe as soon as a call that got no answer is certainly over, however recent the last probe was.
    mutating func callMayHaveEndedToken(at now: Instant) {
        nextExtraCheck = now + Schedule.lateness
    }

    /// WeChat has just returned the token, which is as good as any check.
    mutating func fetchSucceeded(_ context: NodeContext) {
        nextRoutineCheck = context.nextWatch
        nextExtraCheck = .never
        if lastProbeFailure == .transient {
            failedProbes = 0
        }
    }

    /// Asking the last leader takes the place of the routine check.
    mutating func leaderAnswered(_ context: NodeContext) {
        nextRoutineCheck = context.nextWatch
    }

    mutating func probeEnded(_ outcome: ProbeOutcome, watchesClosely: Bool, _ context: NodeContext) {
        lastProbeEnd = context.now
        nextRoutineCheck = context.nextWatch
        nextExtraCheck = watchesClosely ? context.nextCloseWatch : .never

        switch outcome {
        case .alive, .dead:
            failedProbes = 0
        case .refused:
            failedProbes += 1
            lastProbeFailure = .refused
        case .inconclusive:
            failedProbes += 1
            lastProbeFailure = outcome.contact == .addressRejected ? .addressRejected : .transient
        }
    }

    mutating func noteVerdict(failure: FetchFailure?, at now: Instant) {
        verdict = Verdict(until: now + Schedule.verdictLife, failure: failure)
    }

    mutating func forgetVerdict() {
        verdict = nil
    }

    mutating func tokenWasReplaced(_ context: NodeContext) {
        nextRoutineCheck = context.nextWatch
        failedProbes = 0
        verdict = nil
    }
}
