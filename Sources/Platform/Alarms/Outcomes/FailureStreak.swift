import KeeperCore

/// A period in which requests have kept failing, and which has not ended.
struct FailureStreak {
    /// How long, and how steadily, requests must have failed.
    struct Threshold {
        /// Needs failures at three or more separate times.
        static let console = Threshold(duration: .seconds(60), maxPauseShare: 0.6)
        /// Needs failures at five or more separate times.
        static let webhook = Threshold(duration: .seconds(300), maxPauseShare: 0.3)

        let duration: Duration
        /// The longest pause between failures, as a share of the streak.
        ///
        /// Two bursts are therefore never a streak, but a job that fails every ten minutes becomes one.
        let maxPauseShare: Double
        var minFailures = 1
    }

    /// How many of the requests must fail.
    enum Share {
        case overQuarter, most, all

        func isReached(failed: Int, served: Int) -> Bool {
            switch self {
            case .overQuarter: failed * 4 > failed + served
            case .most: failed > served
            case .all: served == 0
            }
        }
    }

    /// The times in the slices are relative to the present.
    private static let now = Instant.origin
    /// How much earlier than the threshold the last failure may be, so that we need not wait for one more request.
    private static let slack = Duration.seconds(10)
    /// How much of a request's wait counts toward the threshold.
    ///
    /// A request that times out has been failing since it arrived. The limit keeps one burst from being a streak.
    private static let maxCountedWait = Duration.seconds(40)
    /// A program has gone away after this long without failing, or after twice its longest pause.
    private static let minSilence = Duration.seconds(30)
    /// A program has recovered after this long without failing, if enough requests were served since.
    private static let recoveryTime = Duration.seconds(10)
    private static let recoveryCount = 3

    let start: Instant
    let failed: Int
    let served: Int

    /// Finds the shortest streak that reaches the threshold, in slices from any nodes and in any order.
    init?(in slices: [OutcomeTable.Slice], failing share: Share, for threshold: Threshold) {
        let failing = slices.filter { share.isReached(failed: $0.failed, served: $0.served) }
        guard let period = Period(of: failing, reaching: threshold) else { return nil }

        let included = slices.filter { $0.end >= period.start }
        start = period.start
        failed = included.map(\.failed).reduce(0, +)
        served = included.map(\.served).reduce(0, +)
        guard share.isReached(failed: failed, served: served) else { return nil }

        // If some requests were served all along, a few more do not show that the program has recovered.
        let servedSince = slices.filter { $0.end > period.end }.map(\.served).reduce(0, +)
        let servedDuring = served - servedSince
        let silence = Self.now - period.end
        let hasRecovered = silence >= Self.recoveryTime && servedSince >= servedDuring + Self.recoveryCount
        let hasGoneAway = silence > max(Self.minSilence, period.longestPause * 2)
        guard !hasRecovered, !hasGoneAway else { return nil }
    }

    private struct Period {
        var start: Instant
        let end: Instant
        var longestPause = Duration.zero

        /// Goes back from the last failure until the period is long and steady enough.
        init?(of failing: [OutcomeTable.Slice], reaching threshold: Threshold) {
            let newestFirst = failing.sorted { $0.end > $1.end }
            guard let newest = newestFirst.first else { return nil }
            start = newest.start
            end = newest.end

            var failed = 0
            for slice in newestFirst {
                failed += slice.failed
                longestPause = max(longestPause, start - slice.end)
                start = min(start, slice.start)
                let length = end - start
                let required = threshold.duration - min(slice.wait, maxCountedWait)
                let isLong = now - start >= required && length >= required - slack
                let isSteady = longestPause <= length * threshold.maxPauseShare
                if isLong, isSteady, failed >= threshold.minFailures { return }
            }
            return nil
        }
    }
}
