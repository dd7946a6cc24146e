import Basics
import KeeperCore
import Localization

/// A line in a chat message that reports a group of alarms as raised, cleared or ongoing.
package struct AlarmReport: Sendable {
    /// A message lists its reports in this order.
    enum State: String, CaseIterable {
        case raised
        case cleared
        /// A reminder.
        case ongoing
    }

    private struct Key: Hashable {
        let message: Message
        let isFlapping: Bool
    }

    let state: State
    /// One or more alarms with the same message.
    private(set) var alarms: [Alarm]
    /// Whether they have returned soon after an all-clear.
    let isFlapping: Bool

    /// Leaves out any text from a caller's request.
    init(_ state: State, _ alarm: Alarm, isFlapping: Bool = false) {
        self.state = state
        self.isFlapping = isFlapping
        alarms = [alarm]
        alarms[0].message.quote = nil
        alarms[0].parts = nil
        alarms[0].factsSince = nil
    }

    var kind: String { alarms[0].kind }
    var message: Message { alarms[0].message }
    var credentialIDs: [CredentialID] { alarms.compactMap(\.credentialID) }
    var sortKey: String { "\(kind) \(alarms[0].credentialID?.description ?? message.text())" }

    /// Joins the reports that say the same, and keeps their order within each state.
    static func combined(_ reports: [AlarmReport]) -> [AlarmReport] {
        State.allCases.flatMap { state in
            let inThisState = reports.filter { $0.state == state }
            return inThisState.grouped { Key(message: $0.message, isFlapping: $0.isFlapping) }.map { group in
                var report = group[0]
                report.alarms = group.flatMap(\.alarms)
                return report
            }
        }
    }
}
