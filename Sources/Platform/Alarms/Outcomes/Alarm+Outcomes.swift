import Basics
import KeeperConfiguration
import KeeperCore
import Localization

extension Alarm {
    private static let maxOutcomeAlarms = 50
    /// If a cause needs different advice for more programs than this, they probably share a deeper cause.
    private static let maxAlarmsPerCause = 3

    /// Returns the alarms about programs whose requests are failing.
    ///
    /// Series that fail for the same reason share an alarm.
    static func requestsFailing(_ failing: [FailingSeries], directory: Directory) -> [Alarm] {
        // Compute each rank only once, because it builds a string.
        let ranked = failing.map { (series: $0, rank: ($0.priority, $0.series.name)) }
        let mostSeriousFirst = ranked.sorted { $0.rank < $1.rank }.map(\.series)

        // Keep possible scanners out of the alarms about the operator's own programs.
        let byCause = mostSeriousFirst.grouped(by: \.series.canPage).flatMap { $0.grouped(by: \.cause.causeID) }
        let groups = byCause.flatMap { sameCause in
            let byAdvice = sameCause.grouped(by: \.cause.advice)
            return byAdvice.count <= maxAlarmsPerCause ? byAdvice : [sameCause]
        }
        return groups.prefix(maxOutcomeAlarms).map { Alarm(about: $0, directory: directory) }
    }

    private init(about group: [FailingSeries], directory: Directory) {
        let first = group[0]
        let isAboutOneApp = group.allSatisfy { $0.series.app == first.series.app }
        let app = isAboutOneApp ? first.series.app.flatMap(directory.app(id:)) : nil
        self.init(.requestsFailing(group), about: app.map { CredentialID($0.id) }, isUrgent: true)
        series = Set(group.map(\.series.name))
        // The name must not change as more of the group becomes due, or the alarm would be sent again.
        subject.name = series.min()
        isConsoleOnly = !first.isDueForWebhook
        if group.count > 1 {
            parts = group.map { Alarm(about: [$0], directory: directory) }
        } else if app == nil {
            owner = first.series.program.owner
        }
    }
}

extension OutcomeSeries.Program {
    fileprivate var owner: DirectoryItem? {
        switch self {
        case .client(let id): .client(id)
        // The id is `APPID/NAME`.
        case .subscriber(let id): .app(AppID(String(id.prefix { $0 != "/" })))
        case .weChat, .keyless, .rejectedKey, .unauthenticated: nil
        }
    }
}

extension FailingSeries {
    fileprivate enum Priority: Comparable {
        case dueForWebhook, notYetDue, consoleOnly
    }

    fileprivate var priority: Priority {
        if isDueForWebhook { return .dueForWebhook }
        return series.canPage ? .notYetDue : .consoleOnly
    }
}
