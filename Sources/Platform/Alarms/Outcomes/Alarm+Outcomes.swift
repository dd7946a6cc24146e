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
    /// A program is in at most one alarm, which it shares with the programs that fail for the same reason. The alarm
    /// is on the console after a minute, and goes to the webhook after five.
    static func requestsFailing(_ failing: [FailingSeries], directory: Directory) -> [Alarm] {
        // Compute each rank only once, because it builds a string.
        let ranked = failing.map { (series: $0, rank: $0.rank) }
        let mostSeriousFirst = ranked.sorted { $0.rank < $1.rank }.map(\.series)
        let onePerProgram = mostSeriousFirst.grouped(by: \.programID).compactMap(\.first)

        // Keep possible scanners out of the alarms about the operator's own programs.
        let byCause = onePerProgram.grouped(by: \.series.isConclusive).flatMap { $0.grouped(by: \.cause.causeID) }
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
        programs = Set(group.map(\.programID))
        // The name must not change as more of the group becomes due, or the alarm would be sent again.
        subject.name = programs.min()
        isConsoleOnly = !first.isDueForWebhook
    }
}

extension FailingSeries {
    fileprivate enum Priority: Comparable {
        case dueForWebhook, conclusive, inconclusive
    }

    /// Sorts the most serious first, in the same order on every node.
    fileprivate var rank: (Priority, String) {
        let parts = [programID, series.kind.rawValue, series.app, series.resource]
        let name = parts.compactMap(\.self).joined(separator: " ")
        if isDueForWebhook { return (.dueForWebhook, name) }
        return (series.isConclusive ? .conclusive : .inconclusive, name)
    }

    fileprivate var programID: String {
        switch series.program {
        case .client(let id), .lockedOut(let id, _), .subscriber(let id): id
        // Many programs may share the address of a load balancer.
        case .unknown(let address, _), .keyless(let address): "\(address) \(cause.code)"
        case .weChat, .scanner: series.app ?? ""
        }
    }
}
