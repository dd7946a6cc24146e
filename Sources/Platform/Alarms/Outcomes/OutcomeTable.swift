import Basics
import KeeperCore
import Localization

/// One node's latest outcomes, for a bounded number of series.
struct OutcomeTable {
    static let maxRows = 2000
    /// Beyond this many rows, a series gets one only when it fails on some node.
    private static let maxRowsForServed = 1000
    private static let rowsAfterEviction = 1500
    /// Limits the work of a check.
    ///
    /// The console could not list more anyway.
    private static let maxSuspects = 100
    /// How long a series stays a suspect after a slice in which most requests failed.
    private static let suspicionTime = Duration.seconds(30)
    /// Series with this many failing slices rank equally, so that their order is stable.
    private static let maxScore = 4

    private(set) var rows: [OutcomeSeries: OutcomeRow] = [:]
    private var failing: Set<OutcomeSeries> = []
    private var suspectedElsewhere: Set<OutcomeSeries> = []

    mutating func addServed(_ count: Int, to series: OutcomeSeries, at now: Instant) {
        let limit = suspectedElsewhere.contains(series) ? Self.maxRows : Self.maxRowsForServed
        if rows.count < limit || rows[series] != nil {
            rows[series, default: OutcomeRow()].addServed(count, at: now)
        }
        if let unchecked = series.unchecked {
            addServed(count, to: unchecked, at: now)
        }
    }

    mutating func addFailure(_ failure: Message, to series: OutcomeSeries, after wait: Duration, at now: Instant) {
        rows[series, default: OutcomeRow()].addFailure(failure, after: wait, at: now)
        guard rows.count > Self.maxRows else { return }
        for series in Self.byPriority(rows, at: now).dropFirst(Self.rowsAfterEviction) {
            rows[series] = nil
        }
    }

    /// See `OutcomeLedger.follow`.
    mutating func follow(_ peers: [OutcomeReport], failing: Set<OutcomeSeries>, at now: Instant) {
        self.failing = failing
        suspectedElsewhere = Set(peers.flatMap(\.suspects))
        for (series, row) in rows where row.slices(since: now - series.memory).isEmpty {
            rows[series] = nil
        }
    }

    func report(at now: Instant) -> OutcomeReport {
        let suspects = rows.filter { series, row in
            failing.contains(series) || row.failingSliceCount(since: now - Self.suspicionTime) > 0
        }
        var report = OutcomeReport(suspects: Array(Self.byPriority(suspects, at: now).prefix(Self.maxSuspects)))
        for series in suspectedElsewhere.union(report.suspects) {
            report.rows[series] = rows[series]?.relative(to: now)
        }
        return report
    }

    /// Takes one series from each `pool` in turn, starting with those that have failed most steadily of late.
    private static func byPriority(_ rows: [OutcomeSeries: OutcomeRow], at now: Instant) -> [OutcomeSeries] {
        let start = now - FailureStreak.Threshold.webhook.duration
        let ranked = rows.map { series, row in
            let score = min(row.failingSliceCount(since: start), maxScore)
            return (series: series, rank: (-score, series.name))
        }
        let worstFirst = ranked.sorted { $0.rank < $1.rank }.map(\.series)
        let turns = worstFirst.grouped(by: \.pool).flatMap { $0.enumerated() }
        return turns.sorted { $0.offset < $1.offset }.map(\.element)
    }
}

/// The part of a node's outcomes that needs a check.
///
/// It is empty in a healthy cluster, whatever has failed before.
///
/// Nodes send it to each other. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct OutcomeReport: Equatable, Codable, Sendable {
    /// The series that have an alarm, or in which most requests have just failed on this node.
    var suspects: [OutcomeSeries]
    /// The node's rows for the suspects of all nodes, with times relative to the report.
    var rows: [OutcomeSeries: OutcomeRow] = [:]
}

extension OutcomeRow {
    fileprivate func failingSliceCount(since start: Instant) -> Int {
        slices(since: start).count { $0.failed > $0.served }
    }
}
