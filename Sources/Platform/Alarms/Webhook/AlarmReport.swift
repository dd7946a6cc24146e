import Basics
import KeeperCore
import Localization

/// A line in a chat message that reports a group of alarms as raised, cleared or ongoing.
struct AlarmReport {
    /// A message lists its reports in this order.
    enum State: String, CaseIterable {
        case raised
        case cleared
        /// A reminder.
        case ongoing
    }

    private struct Key: Hashable {
        let kind: String
        let message: Message
    }

    let state: State
    /// One or more alarms with the same kind and message.
    let alarms: [Alarm]

    var kind: String { alarms[0].kind }
    var message: Message { alarms[0].message }
    var credentialIDs: [CredentialID] { alarms.compactMap(\.credentialID) }

    /// Groups alarms into reports, preserving their order.
    static func reports(of alarms: [Alarm], in state: State) -> [AlarmReport] {
        let groups = alarms.map(\.withoutQuote).grouped { Key(kind: $0.kind, message: $0.message) }
        return groups.map { AlarmReport(state: state, alarms: $0) }
    }
}
