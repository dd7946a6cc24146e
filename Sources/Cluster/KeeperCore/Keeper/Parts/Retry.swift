import Basics

/// Tracks a credential's failure and the delay before the next call.
///
/// The two are separate. `backoff` is about this node's own last call, and is the only thing that delays the next one.
/// `lastFailure` is about the credential, and every node shows it. A failed call sets both, and `reset` clears both.
struct Retry {
    struct Backoff {
        var until: Instant
        var failure: FetchFailure
        /// Nil if WeChat did not respond.
        var reaction: Rejection.Reaction?
        /// False after a routine check or a forced refresh, whose failure must not delay a renewal or a repair.
        var wasNeeded: Bool
    }

    /// How this node's needed calls have gone since it last took over or succeeded.
    enum TurnProgress {
        case untried, retrying, failed
    }

    /// A series of announcements that the store has rejected, or has not confirmed in time.
    private struct FailedAnnouncements {
        /// A longer time without a failure ends the series.
        static let maxGap = Duration.seconds(10)
        /// A series is brief until it spans this time, which leaves most of `Schedule.maxRefreshWait` for a handover.
        static let briefLimit = Duration.milliseconds(1500)

        let first: Instant
        var last: Instant

        var isBrief: Bool { last - first < Self.briefLimit }
    }

    /// Limits the back-off to four seconds while the store or its replica does not confirm the announcement.
    ///
    /// Those attempts never reach WeChat, and the store or a synchronizing replica can be ready at any moment.
    private static let maxStoreBackoffSteps = 3

    /// The current unresolved failure.
    ///
    /// It is shown to operators and callers, and the leader writes it to the record.
    ///
    /// | source | set by |
    /// |---|---|
    /// | our own last call | `backOff` |
    /// | the leader's last call | `adoptLeaderFailure` |
    /// | a `begin` that has only just begun to fail | `recordFailedAnnouncement` |
    /// | probes that keep failing | `recordRepeatedProbeFailure` |
    private(set) var lastFailure: FetchFailure?

    /// The back-off after our own last call, if that failed.
    ///
    /// It stays set after it has elapsed, until `reset`. It is not shared with other nodes, so a new leader tries
    /// immediately: its IP address or AppSecret may work.
    private(set) var backoff: Backoff?

    /// The number of consecutive failed calls by this node.
    private(set) var failureCount = 0

    /// When our last call began, regardless of its outcome.
    private(set) var lastCallStart: Instant?

    private(set) var turn = TurnProgress.untried
    /// When this node's needed calls began to fail, in this turn or an earlier one.
    private(set) var failingSince: Instant?
    /// Kept apart from `lastFailure`, which a probe can change in the middle of a series.
    private var failedAnnouncements: FailedAnnouncements?

    var notBefore: Instant { backoff?.until ?? .origin }
    var neededNotBefore: Instant { backoff?.wasNeeded == true ? notBefore : .origin }

    /// Whether WeChat rejects this node's settings for the app, usually its AppSecret.
    var isStopped: Bool { backoff?.reaction == .stop }

    /// Whether several calls for a ticket have failed, the last one because WeChat rejected the app's token.
    var keepsRejectingToken: Bool {
        failureCount >= Schedule.quickRetries && lastFailure?.weChatError?.kind == .tokenRejected
    }

    /// Whether the settings that WeChat rejected have been reloaded, and have not been tried since.
    var isResumed: Bool { isFailing && failureCount > 0 && backoff == nil }

    var isFailing: Bool { lastFailure != nil }

    /// Whether WeChat has rejected the AppSecret, at this node or at an earlier leader, and has not accepted one since.
    var hasWrongSecret: Bool { lastFailure?.weChatError?.kind == .wrongSecret }

    /// Whether our announcements are failing, but too briefly for that to count as a failed call.
    ///
    /// An error from a single node's disk counts at once, because it rarely clears by itself.
    var isRetryingAnnouncement: Bool {
        switch lastFailure?.reason {
        case .announcementRejected(.redis), .lateAnnouncement: failedAnnouncements?.isBrief == true
        default: false
        }
    }

    /// The store's error, if it rejected the announcement of our last call and that call was needed.
    ///
    /// It is out of date once the leader fails for another reason. A nil `lastFailure` does not clear it, because the
    /// store may reject the write that would record it.
    var storeRejection: StoreRejection? {
        guard let backoff, backoff.wasNeeded else { return nil }
        if let lastFailure, lastFailure.reason != backoff.failure.reason { return nil }
        guard case .announcementRejected(let rejection) = backoff.failure.reason else { return nil }
        return rejection
    }

    // MARK: Our own calls

    mutating func callEnded(startedAt start: Instant) {
        lastCallStart = start
    }

    /// The usual pause after one more failed call.
    ///
    /// `reaction` is nil if WeChat did not respond.
    func nextPause(
        after failure: FetchFailure,
        reaction: Rejection.Reaction?,
        jitter: Double,
        _ schedule: Schedule
    ) -> Duration {
        let count = failureCount + 1
        let steps =
            switch failure.reason {
            case .lateAnnouncement, .announcementRejected, .notReplicated: min(count, Self.maxStoreBackoffSteps)
            default: count
            }
        return schedule.pause(after: reaction ?? .backOff, failures: steps, jitter: jitter)
    }

    /// Counts a failed call and starts the back-off.
    mutating func backOff(
        for pause: Duration,
        after failure: FetchFailure,
        reaction: Rejection.Reaction?,
        cause: FetchCause,
        _ context: NodeContext
    ) -> Backoff {
        failureCount += 1
        let isLongPause = reaction != nil && reaction != .backOff
        // An optional call that fails between needed ones counts as one of them.
        let wasNeeded = !cause.isOptional || turn != .untried

        var failure = failure
        failure.node = context.name
        failure.triedBy = lastFailure?.triedBy.filter { context.view[$0] != nil } ?? []
        if wasNeeded, failure.mayBeLocal {
            failingSince = failingSince ?? context.now
            turn = isLongPause || failureCount >= Schedule.failuresPerTurn ? .failed : .retrying
            failure.triedBy = (failure.triedBy + [context.name]).withoutDuplicates
        } else if wasNeeded {
            turn = .retrying
        }

        // An ordinary back-off has no `retryAt`, because every attempt would then change the record. The time
        // is rounded down because nodes only estimate the store's clock, and none should report a longer delay
        // than the real one.
        if isLongPause, let storeTime = context.storeTime(at: context.now) {
            failure.retryAt = Instant(.seconds(storeTime.sinceOrigin.wholeSeconds)) + pause
        }

        let backoff = Backoff(until: context.now + pause, failure: failure, reaction: reaction, wasNeeded: wasNeeded)
        self.backoff = backoff
        lastFailure = failure
        return backoff
    }

    /// Clears the failure and the back-off, after a successful call or a change of token or account.
    mutating func reset() {
        lastFailure = nil
        backoff = nil
        failureCount = 0
        turn = .untried
        failingSince = nil
        failedAnnouncements = nil
    }

    /// Delays the next optional call, and keeps the failure that a test could not clear.
    mutating func postpone(until time: Instant) {
        guard let lastFailure else { return }
        backoff = Backoff(until: time, failure: lastFailure, reaction: .stop, wasNeeded: false)
    }

    mutating func resumeIfStopped() {
        if isStopped {
            backoff = nil
            turn = .untried
            failingSince = nil
        }
    }

    /// Allows one call at once, because the cause may have been fixed since this node last tried.
    mutating func beginTurn(isNeeded: Bool, at now: Instant) {
        turn = .untried
        if !isNeeded {
            failingSince = nil
        }
        if backoff?.failure.mayBeLocal == true, now < notBefore {
            backoff?.until = now
        }
    }

    mutating func endTurn() {
        turn = .failed
    }

    // MARK: Failures without a back-off

    /// Starts or extends the series of failed announcements.
    mutating func recordFailedAnnouncement(_ failure: FetchFailure, at now: Instant) {
        if let last = failedAnnouncements?.last, now - last < FailedAnnouncements.maxGap {
            failedAnnouncements?.last = now
        } else {
            failedAnnouncements = FailedAnnouncements(first: now, last: now)
        }

        // Keep an earlier failure of the same kind, because it lists the nodes that have had their turn.
        switch (lastFailure?.reason, failure.reason) {
        case (.announcementRejected, .announcementRejected), (.lateAnnouncement, .lateAnnouncement): break
        default: lastFailure = failure
        }
    }

    /// Records that the token cannot be checked, unless there is already a failure.
    ///
    /// A failed call is more important.
    mutating func recordRepeatedProbeFailure(with failure: FetchFailure?) {
        lastFailure = lastFailure ?? failure
    }

    /// Adopts the leader's failure, or clears ours if `failure` is nil.
    mutating func adoptLeaderFailure(_ failure: FetchFailure?) {
        lastFailure = failure
    }

    /// Clears the failure because a probe has shown that the token works.
    ///
    /// Any back-off continues. So does a wrong AppSecret, about which a probe says nothing.
    mutating func clearFailure() {
        guard !hasWrongSecret else { return }
        lastFailure = nil
    }

    // MARK: Responses

    /// A response that reports why our last call failed, or nil if it did not fail.
    ///
    /// `isTokenDead` tells the requesting node to stop trusting its token.
    func responseFromLastCall(isTokenDead: Bool = false, at now: Instant) -> RefreshResponse? {
        guard let backoff else { return nil }
        var failure = backoff.failure
        failure.isTokenDead = isTokenDead

        let wait = (backoff.until - now).atLeastZero
        return backoff.reaction == nil ? .unreachable(failure, retryAfter: wait) : .rejected(failure, retryAfter: wait)
    }

    /// Like `responseFromLastCall`, but nil once the back-off has elapsed.
    func responseDuringBackoff(at now: Instant) -> RefreshResponse? {
        now < neededNotBefore ? responseFromLastCall(at: now) : nil
    }

    /// Like `responseFromLastCall`, but nil once the failure is cleared.
    ///
    /// A successful probe can clear it before the back-off ends.
    func responseWhileFailing(isTokenDead: Bool, at now: Instant) -> RefreshResponse? {
        isFailing ? responseFromLastCall(isTokenDead: isTokenDead, at: now) : nil
    }
}
