package import KeeperConfiguration
package import KeeperCore

/// Finds the programs whose requests are failing.
///
/// It remembers its last result, so that an alarm does not flap while about half of the requests fail.
package struct FailureDetector {
    private var failing: [OutcomeSeries: FailingSeries] = [:]

    package init() {}

    /// Returns the current alarms, given every node's `OutcomeLedger.table`.
    ///
    /// Call it every few seconds.
    package mutating func check(_ tables: [NodeName: OutcomeTable], directory: Directory) -> [Alarm] {
        let previous = failing
        failing = [:]
        for series in Set(tables.values.flatMap(\.rows.keys)) {
            let rows = tables.compactMapValues { $0.rows[series] }
            failing[series] = FailingSeries.find(series, in: rows, previous: previous[series])
        }
        return Alarm.requestsFailing(Array(failing.values), directory: directory)
    }
}
