import Basics
import KeeperCore

/// What one line of a message says: that a group of alarms has begun, is over or still lasts.
struct AlarmReport {
    /// A message lists its reports in this order.
    enum State: String, CaseIterable {
        case raised
        case cleared
        /// A reminder.
        case lasting
    }

    let state: State
    /// Its alarms are of one kind, and sorted by app.
    let group: AlarmGroup

    /// Sorts alarms into reports: the gravest kind first, and within a kind the most urgent report.
    static func reports(of alarms: [Alarm], in state: State) -> [AlarmReport] {
        let sortedByApp = alarms.sorted { $0.sortKey < $1.sortKey }
        return Alarm.Kind.allCases.flatMap { kind in
            let ofThisKind = sortedByApp.filter { $0.kind == kind }

            // Unlike the status page, a message has no table that shows how long each app's token has left.
            let byMinutesLeft = Dictionary(grouping: ofThisKind, by: \.minutesLeft)
            let groups = byMinutesLeft.values.flatMap(AlarmGroup.groups)
            return groups.sorted { $0.isMoreUrgent(than: $1) }.map { AlarmReport(state: state, group: $0) }
        }
    }
}

extension AlarmGroup {
    /// Tokens that run out sooner come first; otherwise the larger group does.
    fileprivate func isMoreUrgent(than other: AlarmGroup) -> Bool {
        if let timeLeft = representative.timeLeft, let otherTimeLeft = other.representative.timeLeft {
            return timeLeft < otherTimeLeft
        }
        return alarms.count > other.alarms.count
    }
}

extension Alarm {
    fileprivate var sortKey: String { credentialID?.description ?? "" }
    fileprivate var minutesLeft: Int64? { timeLeft.map { $0.wholeSeconds / 60 } }
}
