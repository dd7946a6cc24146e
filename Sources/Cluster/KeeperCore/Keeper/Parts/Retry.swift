import Basics

/// What is wrong with a credential, and how long to wait before the next call.
///
/// These are two facts. `backoff` is about this node's own last call, and it alone holds up the next one. `lastFailure`
/// is about the credential, and the whole cluster shows it. A failed call sets both, and `reset` clears both.
struct Retry {
    struct Backoff {
        var until: Instant
        var failure: FetchFailure
        /// Nil if WeChat did not answer.
        var reaction: Refusal.Reaction?
    }

    /// The problem that has not been resolved yet; operators and callers see it, and the leader puts it in the record.
    ///
    /// | it comes from | through |
    /// |---|---|
    /// | our own last call | `backOff` |
    /// | the leader's last call | `takeOverLeadersFailure` |
    /// | a store that confirmed `begin` too late, or not at all | `announcementWasLate` |
    /// | probes that keep failing | `probesKeepFailing` |
    private(set) var lastFailure: FetchFailure?

    /// The pause after our own last call, if that failed; it is kept after its end, until `reset`.
    ///
    /// It is not shared, so a new leader tries at once. Its address or its AppSecret may be the better one.
    private(set) var backoff: Backoff?

    /// Our own calls that have failed in a row.
    private(set) var failureCount = 0

    /// When our last call began, whatever came of it.
    private(set) var lastCallStart: Instant?

    var notBefore: Instant { backoff?.until ?? .origin }

    /// Whether WeChat rejects this node's settings for the app, above all its AppSecret.
    var isStopped: Bool { backoff?.reaction == .stop }

    var isFailing: Bool { lastFailure != nil }

    /// Whether the problem is the way to WeChat, so that another node may have got what we could not.
    var showsWeChatOutOfReach: Bool { lastFailure?.contact == .failed }

    // MARK: Our own calls

    mutating func callEnded(startedAt start: Instant) {
        lastCallStart = start
    }

    /// Counts a failed call and starts the pause after it; `reaction` is nil if WeChat did not answer.
    mutating func backOff(
        after failure: FetchFailure,
        reaction: Refusal.Reaction?,
        jitter: Double,
        _ context: NodeContext
    ) -> Backoff {
        failureCount += 1
        let pause = context.schedule.pause(after: reaction ?? .backOff, failures: failureCount, jitter: jitter)

        // The time is left out for an ordinary back-off, or every attempt would change the record. It is rounded down
        // so that no node, with its rough idea of the store's clock, announces more than the pause.
        var failure = failure
        if let reaction, reaction != .backOff, let storeTime = context.storeTime(at: context.now) {
            failure.retryAt = Instant(.seconds(storeTime.sinceOrigin.wholeSeconds)) + pause
        }

        let backoff = Backoff(until: context.now + pause, failure: failure, reaction: reaction)
        self.backoff = backoff
        lastFailure = failure
        return backoff
    }

    /// Starts afresh, after a call has succeeded or the token or the account has changed.
    mutating func reset() {
        lastFailure = nil
        backoff = nil
        failureCount = 0
    }

    mutating func resumeIfStopped() {
        if isStopped {
            backoff = nil
        }
    }

    // MARK: Problems that cause no pause

    mutating func announcementWasLate() {
        lastFailure = FetchFailure(.lateAnnouncement)
    }

    /// Shows that the token goes unchecked, unless there is a problem already; a failed call matters more.
    mutating func probesKeepFailing(with failure: FetchFailure?) {
        lastFailure = lastFailure ?? failure
    }

    /// Shows what the leader shows; nil if it has no problem.
    mutating func takeOverLeadersFailure(_ failure: FetchFailure?) {
        lastFailure = failure
    }

    /// Ends the problem, because a probe has shown that the token works; any pause goes on.
    mutating func tokenProvedAlive() {
        lastFailure = nil
    }

    // MARK: Answers

    /// Why our last call failed, as an answer; nil if it did not.
    ///
    /// `isTokenDead` tells the node that asks to stop vouching for its token.
    func answerWithLastCall(isTokenDead: Bool = false, at now: Instant) -> RefreshAnswer? {
        guard let backoff else { return nil }
        var failure = backoff.failure
        failure.isTokenDead = isTokenDead

        let wait = (backoff.until - now).atLeastZero
        return backoff.reaction == nil ? .unreachable(failure, retryAfter: wait) : .refused(failure, retryAfter: wait)
    }

    /// The same, but only until it is time for the next call.
    func answerDuringBackoff(at now: Instant) -> RefreshAnswer? {
        now < notBefore ? answerWithLastCall(at: now) : nil
    }

    /// The same, but only until the problem is resolved, which a probe can do while the pause goes on.
    func answerWhileFailing(isTokenDead: Bool, at now: Instant) -> RefreshAnswer? {
        isFailing ? answerWithLastCall(isTokenDead: isTokenDead, at: now) : nil
    }
}
