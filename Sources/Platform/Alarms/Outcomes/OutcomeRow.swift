import KeeperCore
import Localization

/// The latest outcomes of one series on one node.
struct OutcomeRow: Equatable, Codable {
    /// The requests that ended in the same ten seconds.
    struct Slice: Equatable, Codable {
        /// When the earliest of them arrived.
        var start: Instant
        /// When the last of them ended.
        var end: Instant
        var served = 0
        var failed = 0
    }

    private static let sliceSeconds: Int64 = 10
    /// Enough to cover `FailureStreak.Threshold.webhook`.
    private static let maxSlices = 36
    /// A request that times out has been failing since it arrived.
    ///
    /// This limit keeps one burst from being a streak.
    private static let maxCountedWait = Duration.seconds(40)
    private static let maxCauseVotes = 3

    /// Oldest first.
    ///
    /// Quiet periods have no slices, so the row of an hourly job reaches back for more than a day.
    private(set) var slices: [Slice] = []
    /// The most common cause among recent failures.
    private(set) var cause: Message?
    private var causeVotes = 0

    mutating func addServed(_ count: Int, at now: Instant) {
        let index = extendSlices(to: now)
        slices[index].served += count
    }

    mutating func addFailure(_ failure: Message, after wait: Duration, at now: Instant) {
        let index = extendSlices(to: now)
        slices[index].failed += 1
        slices[index].start = min(slices[index].start, now - min(wait, Self.maxCountedWait))
        vote(for: failure)
    }

    /// Returns the slices that ended at or after `start`.
    func slices(since start: Instant) -> ArraySlice<Slice> {
        let lastEarlier = slices.lastIndex { $0.end < start } ?? -1
        return slices[(lastEarlier + 1)...]
    }

    /// Returns a copy whose times are relative to `now`, so that rows from different clocks can be compared.
    func relative(to now: Instant) -> OutcomeRow {
        var row = self
        for index in slices.indices {
            row.slices[index].start = Instant(slices[index].start - now)
            row.slices[index].end = Instant(slices[index].end - now)
        }
        return row
    }

    /// Makes the newest slice end at `now`, starting a new one if necessary, and returns its index.
    private mutating func extendSlices(to now: Instant) -> Int {
        if let newest = slices.last, Self.sliceNumber(at: newest.end) == Self.sliceNumber(at: now) {
            slices[slices.count - 1].end = now
        } else {
            slices = slices.suffix(Self.maxSlices - 1) + [Slice(start: now, end: now)]
        }
        return slices.count - 1
    }

    private static func sliceNumber(at time: Instant) -> Int64 {
        time.sinceOrigin.components.seconds / sliceSeconds
    }

    /// Runs Boyer and Moore's majority vote, with a limit on the lead so that a new cause soon takes over.
    private mutating func vote(for failure: Message) {
        if cause?.causeID == failure.causeID {
            causeVotes = min(causeVotes + 1, Self.maxCauseVotes)
        } else if causeVotes > 1 {
            causeVotes -= 1
            return
        } else {
            causeVotes = 1
        }
        cause = failure
    }
}

extension Sequence<OutcomeRow.Slice> {
    var failed: Int { reduce(0) { $0 + $1.failed } }
    var served: Int { reduce(0) { $0 + $1.served } }
}

extension Message {
    /// Identifies a cause of failure, regardless of the names and numbers in its text.
    var causeID: String { "\(code) \(errcode ?? 0)" }
}
