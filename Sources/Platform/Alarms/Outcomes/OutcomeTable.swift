import Basics
import KeeperCore
import Localization

/// One node's recent outcomes.
///
/// It tracks a series only while some node has seen it fail, so the table of a healthy cluster is small. Nodes send it
/// to each other. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct OutcomeTable: Equatable, Codable, Sendable {
    /// The requests of up to `sliceLength`, from the first to the last.
    struct Slice: Equatable, Codable {
        var start: Instant
        var end: Instant
        var served = 0
        var failed = 0
        /// The longest that one of the requests took to fail.
        var wait = Duration.zero
    }

    struct Row: Equatable, Codable {
        /// Oldest first.
        ///
        /// Quiet periods have no slices, so the row of a program with few requests reaches further back.
        var slices: [Slice] = []
        /// The most common cause among recent failures.
        private(set) var cause: Message?
        private var causeVotes = 0

        var hasFailures: Bool { slices.contains { $0.failed > 0 } }

        fileprivate mutating func add(_ failure: Message?, after wait: Duration, at now: Instant) {
            let hasOpenSlice = slices.last.map { now - $0.start < sliceLength } ?? false
            if !hasOpenSlice {
                if slices.count == maxSlices {
                    slices.removeFirst()
                }
                slices.append(Slice(start: now, end: now))
            }
            let last = slices.count - 1
            slices[last].end = now
            if let failure {
                slices[last].failed += 1
                slices[last].wait = max(slices[last].wait, wait)
                vote(for: failure)
            } else {
                slices[last].served += 1
            }
        }

        /// Runs Boyer and Moore's majority vote, with a limit on the lead so that a new cause soon takes over.
        private mutating func vote(for failure: Message) {
            if causeVotes == 0 || cause?.causeID == failure.causeID {
                cause = failure
                causeVotes = min(causeVotes + 1, maxCauseVotes)
            } else {
                causeVotes -= 1
            }
        }
    }

    static let maxRowsPerPool = 200
    private static let sliceLength = Duration.seconds(10)
    /// Enough to cover `FailureStreak.Threshold.webhook`.
    private static let maxSlices = 36
    private static let maxAge = Duration.seconds(3600)
    private static let maxCauseVotes = 3

    private(set) var rows: [OutcomeSeries: Row] = [:]
    private var rowCounts: [OutcomeSeries.Pool: Int] = [:]

    private enum CodingKeys: CodingKey {
        case rows
    }

    mutating func add(_ outcome: RequestOutcome, at now: @autoclosure () -> Instant) {
        func count(_ failure: Message?, in series: OutcomeSeries) {
            if failure != nil {
                track(series)
            }
            rows[series]?.add(failure, after: outcome.wait, at: now())
        }
        outcome.forEachSeries { count(outcome.failure, in: $0) }
        if let series = outcome.userErrorSeries {
            count(outcome.userError, in: series)
        }
    }

    /// Drops old rows, and starts to count the served requests of the series that fail on other nodes.
    mutating func update(following peers: [OutcomeTable], at now: Instant) {
        let failingElsewhere = Set(peers.flatMap { $0.rows.filter(\.value.hasFailures).keys })
        for series in rows.keys {
            rows[series]?.slices.removeAll { now - $0.end > Self.maxAge }
        }
        rows = rows.filter { $0.value.hasFailures || failingElsewhere.contains($0.key) }
        countRows()
        for series in failingElsewhere {
            track(series)
        }
        makeRoom(at: now)
    }

    /// Returns a copy whose times are relative to `now`, so that tables from different clocks can be compared.
    func relative(to now: Instant) -> OutcomeTable {
        var table = self
        for (series, row) in rows {
            table.rows[series]?.slices = row.slices.map { slice in
                var slice = slice
                slice.start = Instant(slice.start - now)
                slice.end = Instant(slice.end - now)
                return slice
            }
        }
        return table
    }

    private mutating func track(_ series: OutcomeSeries) {
        guard rows[series] == nil, rowCounts[series.pool, default: 0] < Self.maxRowsPerPool else { return }
        rows[series] = Row()
        rowCounts[series.pool, default: 0] += 1
    }

    /// Frees a quarter of each full pool, and keeps the rows that have failed most steadily of late.
    private mutating func makeRoom(at now: Instant) {
        func rank(_ row: Row) -> (Int, Instant) {
            let failing = row.slices.filter { $0.failed > $0.served }
            let recentCount = failing.count { now - $0.end < FailureStreak.Threshold.console.duration }
            return (recentCount, failing.last?.end ?? .origin)
        }
        for pool in rows.grouped(by: \.key.pool) where pool.count >= Self.maxRowsPerPool {
            let ranked = pool.map { (series: $0.key, rank: rank($0.value)) }.sorted { $0.rank < $1.rank }
            for row in ranked.prefix(Self.maxRowsPerPool / 4) {
                rows[row.series] = nil
            }
        }
        countRows()
    }

    private mutating func countRows() {
        rowCounts = Dictionary(rows.keys.map { ($0.pool, 1) }, uniquingKeysWith: +)
    }
}

extension Message {
    /// Identifies a cause of failure, regardless of the names and numbers in its text.
    var causeID: String { "\(code) \(errcode ?? 0)" }
}
