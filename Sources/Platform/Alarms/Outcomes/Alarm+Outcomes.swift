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
    static func requestsFailing(_ failing: [FailingSeries], directory: Directory, unixMilliseconds: Int) -> [Alarm] {
        // Compute each rank only once, because it builds a string.
        let ranked = failing.map { (series: $0, rank: ($0.priority, $0.series.name)) }
        let mostSeriousFirst = ranked.sorted { $0.rank < $1.rank }.map(\.series)

        // Keep possible scanners out of the alarms about the operator's own programs.
        let byCause = mostSeriousFirst.grouped(by: \.series.canPage).flatMap { $0.grouped(by: \.cause.causeID) }
        let groups = byCause.flatMap { sameCause in
            let byAdvice = sameCause.grouped(by: \.cause.advice)
            return byAdvice.count <= maxAlarmsPerCause ? byAdvice : [sameCause]
        }
        return groups.prefix(maxOutcomeAlarms).map { group in
            var alarm = Alarm(about: group, directory: directory)
            alarm.parts = group.compactMap { failing in
                guard let owner = failing.series.owner(in: directory) else { return nil }
                var part = Alarm(about: [failing], directory: directory).owned(by: owner)
                part.factsSince = unixMilliseconds + Int(failing.streak.period.lowerBound.sinceOrigin.milliseconds)
                return part
            }
            return alarm
        }
    }

    private init(about group: [FailingSeries], directory: Directory) {
        let first = group[0]
        let isAboutOneApp = group.allSatisfy { $0.series.app == first.series.app }
        let app = isAboutOneApp ? first.series.app.flatMap(directory.app(id:)) : nil
        let token = app.map { CredentialID($0.id) }
        self.init(.requestsFailing, message: .requestsFailing(group), about: token, isUrgent: true)
        series = Set(group.map(\.series.name))
        // The name must not change as more of the group becomes due, or the alarm would be sent again.
        subject.name = series.min()
        isConsoleOnly = !first.isDueForWebhook
    }
}

extension OutcomeSeries {
    /// The app or client whose team may know of these requests.
    ///
    /// Nil if the sender has only claimed the app, and so may belong to another team.
    fileprivate func owner(in directory: Directory) -> DirectoryItem? {
        switch program {
        case .client(let id):
            guard let app = app.flatMap(directory.app(id:))?.id else { return .client(id) }
            return directory.client(id: id)?.mayUse(app) == true ? .app(app) : nil
        case .subscriber, .weChat:
            return app.map { .app(AppID($0)) }
        case .keyless, .rejectedKey, .unauthenticated:
            return nil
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
