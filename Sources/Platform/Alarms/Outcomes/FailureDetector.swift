package import KeeperConfiguration
package import KeeperCore

/// Finds the programs whose requests are failing.
///
/// It remembers its last result, because it takes fewer failures to keep an alarm than to raise it.
package struct FailureDetector {
    private var results: [OutcomeSeries: FailingSeries] = [:]

    package init() {}

    /// The series that the last check found to be failing.
    package var failing: Set<OutcomeSeries> { Set(results.keys) }

    /// Returns the current alarms, given every node's report.
    ///
    /// Call it every few seconds.
    package mutating func check(
        _ reports: [NodeName: OutcomeReport],
        directory: Directory,
        unixMilliseconds: Int
    ) -> [Alarm] {
        let previous = exchange(&results, with: [:])
        for series in Set(reports.values.flatMap(\.rows.keys)) {
            let rows = reports.compactMapValues { $0.rows[series] }
            results[series] = FailingSeries.find(series, in: rows, previous: previous[series])
        }
        return Alarm.requestsFailing(Array(results.values), directory: directory, unixMilliseconds: unixMilliseconds)
    }
}
