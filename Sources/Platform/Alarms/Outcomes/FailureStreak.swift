import KeeperCore

/// A period in which requests have kept failing, and which has not ended.
struct FailureStreak {
    /// How long, and how steadily, requests must have failed.
    struct Threshold {
        static let console = Threshold(duration: .seconds(50), minFailures: 3, maxPauseShare: 0.6)
        static let webhook = Threshold(duration: .seconds(300), minFailures: 5, maxPauseShare: 0.3)

        let duration: Duration
        let minFailures: Int
        /// The longest pause between failures, as a share of the streak.
        ///
        /// Two bursts are therefore never a streak, but three or five runs of a job are.
        let maxPauseShare: Double
    }

    /// The times in the slices are relative to the present.
    private static let now = Instant.origin
    /// A program has gone away once it has not failed for twice its longest pause, within these limits.
    private static let minSilence = Duration.seconds(30)
    private static let maxSilence = Duration.seconds(2 * 3600)
    /// A program has recovered after this long without failing, if enough requests were served since.
    private static let recoveryTime = Duration.seconds(10)
    private static let recoveryCount = 3
    /// After this long, one served request is enough, because a job may send no more than that.
    private static let jobRecoveryTime = Duration.seconds(300)

    /// From the first failure to the last.
    let period: ClosedRange<Instant>
    let failed: Int
    let served: Int

    /// Finds the shortest streak that reaches the threshold, in slices from any nodes and in any order.
    init?(in slices: [OutcomeRow.Slice], failingOver share: Double, for threshold: Threshold) {
        func isOverShare(failed: Int, served: Int) -> Bool { Double(failed) > share * Double(failed + served) }

        let failing = slices.filter { isOverShare(failed: $0.failed, served: $0.served) }
        guard let (period, longestPause) = Self.period(of: failing, reaching: threshold) else { return nil }

        let included = slices.filter { $0.end >= period.lowerBound }
        self.period = period
        failed = included.failed
        served = included.served
        guard isOverShare(failed: failed, served: served) else { return nil }

        // If some requests were served all along, a few more do not show that the program has recovered.
        let servedSince = slices.filter { $0.end > period.upperBound }.served
        let servedDuring = served - servedSince
        let silence = Self.now - period.upperBound
        let neededCount = silence >= Self.jobRecoveryTime ? 1 : Self.recoveryCount
        let hasRecovered = silence >= Self.recoveryTime && servedSince >= servedDuring + neededCount
        let allowedSilence = min(max(longestPause * 2, Self.minSilence), Self.maxSilence)
        guard !hasRecovered, silence <= allowedSilence else { return nil }
    }

    /// Goes back from the last failure until the period is long and steady enough.
    private static func period(
        of failing: [OutcomeRow.Slice],
        reaching threshold: Threshold
    ) -> (period: ClosedRange<Instant>, longestPause: Duration)? {
        let newestFirst = failing.sorted { $0.end > $1.end }
        guard let end = newestFirst.first?.end else { return nil }

        var start = end
        var longestPause = Duration.zero
        var failed = 0
        for slice in newestFirst {
            failed += slice.failed
            longestPause = max(longestPause, start - slice.end)
            start = min(start, slice.start)

            let isLong = end - start >= threshold.duration && failed >= threshold.minFailures
            let isSteady = longestPause <= (end - start) * threshold.maxPauseShare
            if isLong, isSteady { return (start...end, longestPause) }
        }
        return nil
    }
}
