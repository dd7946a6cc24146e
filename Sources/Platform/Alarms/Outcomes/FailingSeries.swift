import KeeperCore
import Localization

/// A series in which most requests have been failing, in the cluster or on one node.
struct FailingSeries {
    /// More than this share of the requests must fail to raise an alarm.
    private static let shareToRaise = 0.5
    /// It takes fewer failures to keep an alarm, so that it does not flap while about half of the requests fail.
    private static let shareToKeep = 0.25

    let series: OutcomeSeries
    /// The node on which the requests fail, if they are served on the others.
    private(set) var node: NodeName?
    let streak: FailureStreak
    let cause: Message
    private(set) var isDueForWebhook: Bool

    /// Judges a series by its row on each node, and returns nil if it is healthy.
    static func find(
        _ series: OutcomeSeries,
        in rows: [NodeName: OutcomeRow],
        previous: FailingSeries?
    ) -> FailingSeries? {
        let fresh = findInClusterOrOnNode(series, in: rows, failingOver: shareToRaise)
        guard let previous else { return fresh }

        var ongoing = fresh ?? findInClusterOrOnNode(series, in: rows, failingOver: shareToKeep)
        ongoing?.isDueForWebhook = previous.isDueForWebhook || fresh?.isDueForWebhook == true
        return ongoing
    }

    private static func findInClusterOrOnNode(
        _ series: OutcomeSeries,
        in rows: [NodeName: OutcomeRow],
        failingOver share: Double
    ) -> FailingSeries? {
        if let failing = FailingSeries(series, in: Array(rows.values), failingOver: share) { return failing }

        for (node, row) in rows.sorted(by: { $0.key < $1.key }) {
            guard var failing = FailingSeries(series, in: [row], failingOver: share) else { continue }
            // After an outage of all nodes, the last one to get a request only seems to be failing still.
            let period = failing.streak.period
            let elsewhere = rows.filter { $0.key != node }.flatMap { $0.value.slices(since: period.lowerBound) }
            let meanwhile = elsewhere.filter { $0.start <= period.upperBound }
            guard meanwhile.served > meanwhile.failed else { continue }
            failing.node = node
            return failing
        }
        return nil
    }

    private init?(_ series: OutcomeSeries, in rows: [OutcomeRow], failingOver share: Double) {
        let slices = rows.flatMap { $0.slices(since: .origin - series.memory) }
        guard let streak = FailureStreak(in: slices, failingOver: share, for: .console) else { return nil }
        let start = streak.period.lowerBound
        let worstRow = rows.max { $0.slices(since: start).failed < $1.slices(since: start).failed }
        guard let cause = worstRow?.cause else { return nil }

        self.series = series
        self.streak = streak
        self.cause = cause
        isDueForWebhook = series.canPage && FailureStreak(in: slices, failingOver: share, for: .webhook) != nil
    }
}
