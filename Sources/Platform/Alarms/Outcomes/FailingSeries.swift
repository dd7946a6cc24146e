import KeeperCore
import Localization

/// A series whose requests have been failing for at least a minute.
struct FailingSeries {
    let series: OutcomeSeries
    /// The node on which the requests fail, if they are served on another.
    let node: NodeName?
    let streak: FailureStreak
    let cause: Message
    private(set) var isDueForWebhook: Bool

    /// Judges a series by its row on each node, and returns nil if it is healthy.
    ///
    /// `previous` is the last result. It takes fewer failures to keep an alarm than to raise it.
    static func find(
        _ series: OutcomeSeries,
        in rows: [NodeName: OutcomeTable.Row],
        previous: FailingSeries?
    ) -> FailingSeries? {
        let fresh = findAfresh(series, in: rows)
        guard let previous, series.isConclusive else { return fresh }

        var ongoing = fresh ?? FailingSeries(series, in: Array(rows.values), failing: .overQuarter)
        ongoing?.isDueForWebhook = previous.isDueForWebhook || fresh?.isDueForWebhook == true
        return ongoing
    }

    private static func findAfresh(_ series: OutcomeSeries, in rows: [NodeName: OutcomeTable.Row]) -> FailingSeries? {
        let share: FailureStreak.Share = series.isConclusive ? .most : .all
        if let failing = FailingSeries(series, in: Array(rows.values), failing: share) { return failing }

        // One broken node of three fails only a third of the requests.
        for (node, row) in rows.sorted(by: { $0.key < $1.key }) {
            guard let failing = FailingSeries(series, in: [row], failing: .all, on: node) else { continue }
            if rows.values.contains(where: { $0.hasServedAll(since: failing.streak.start) }) { return failing }
        }
        return nil
    }

    private init?(
        _ series: OutcomeSeries,
        in rows: [OutcomeTable.Row],
        failing share: FailureStreak.Share,
        on node: NodeName? = nil
    ) {
        let slices = rows.flatMap(\.slices)
        var threshold = FailureStreak.Threshold.console
        threshold.minFailures = series.minFailures
        guard let streak = FailureStreak(in: slices, failing: share, for: threshold) else { return nil }
        let worstRow = rows.max { $0.failureCount(since: streak.start) < $1.failureCount(since: streak.start) }
        guard let cause = worstRow?.cause else { return nil }

        self.series = series
        self.node = node
        self.streak = streak
        self.cause = cause
        isDueForWebhook = series.isConclusive && FailureStreak(in: slices, failing: share, for: .webhook) != nil
    }
}

extension OutcomeTable.Row {
    fileprivate func failureCount(since start: Instant) -> Int {
        slices.filter { $0.end >= start }.map(\.failed).reduce(0, +)
    }

    fileprivate func hasServedAll(since start: Instant) -> Bool {
        slices.contains { $0.end >= start } && failureCount(since: start) == 0
    }
}
