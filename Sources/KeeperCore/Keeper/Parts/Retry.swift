import Basics

/// Why the last call failed, and how long to wait before the next.
struct Retry {
    struct Backoff {
        var until: Instant
        var failure: FetchFailure
        /// Nil if WeChat did not answer.
        var reaction: Refusal.Reaction?
    }

    /// What operators and callers are shown.
    ///
    /// It need not be about a call of ours: a follower copies it from the record, and failed probes set it too.
    var lastFailure: FetchFailure?

    /// The pause after our own last call, if that failed.
    ///
    /// It stays after `until`, until a call succeeds.
    ///
    /// It is not shared, so a new leader tries at once. Its address or its AppSecret may be the better one.
    private(set) var backoff: Backoff?

    /// Our own calls that have failed in a row.
    private(set) var failureCount = 0

    /// When our last call began, whatever came of it.
    var lastCallStart: Instant?

    var notBefore: Instant { backoff?.until ?? .origin }

    /// Whether WeChat rejects this node's settings for the app, above all its AppSecret.
    var isStopped: Bool { backoff?.reaction == .stop }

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
}
