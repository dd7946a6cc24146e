import Basics
import KeeperCore

/// Alarms that differ only in their app, and so share one line of a message.
struct AlarmGroup {
    /// What a message says about the alarms, in the order in which it says it.
    enum State: String, CaseIterable {
        case raised
        case cleared
        /// A reminder.
        case lasting
    }

    let state: State
    /// Never empty; sorted by app.
    let alarms: [Alarm]

    /// The alarm whose words stand for all of them.
    var representative: Alarm { alarms[0] }
    var credentialIDs: [CredentialID] { alarms.compactMap(\.credentialID) }

    /// Sorts alarms into groups: the gravest kind first, and within a kind the most urgent group.
    static func groups(of alarms: [Alarm], in state: State) -> [AlarmGroup] {
        let sortedByApp = alarms.sorted { $0.sortKey < $1.sortKey }
        return Alarm.Kind.allCases.flatMap { kind in
            let ofThisKind = sortedByApp.filter { $0.kind == kind }
            let groups = Dictionary(grouping: ofThisKind, by: Key.init).values.map {
                AlarmGroup(state: state, alarms: $0)
            }
            return groups.sorted { $0.isMoreUrgent(than: $1) }
        }
    }

    /// Tokens that run out sooner come first; otherwise the larger group does.
    private func isMoreUrgent(than other: AlarmGroup) -> Bool {
        if let timeLeft = representative.timeLeft, let otherTimeLeft = other.representative.timeLeft {
            return timeLeft < otherTimeLeft
        }
        return alarms.count > other.alarms.count
    }

    /// What alarms of one kind must have in common for one sentence to be true of them all.
    private struct Key: Hashable {
        let subjectName: String?
        let noun: String?
        let failure: FetchFailure.Reason?
        let rejectedNode: NodeName?
        let rejectedAddress: Excerpt?
        let minutesLeft: Int64?

        init(_ alarm: Alarm) {
            subjectName = alarm.subject.name
            noun = alarm.credentialID?.noun
            failure = alarm.failure?.signature
            rejectedNode = alarm.failure?.weChatError?.node
            rejectedAddress = alarm.failure?.weChatError?.address
            minutesLeft = alarm.timeLeft.map { $0.wholeSeconds / 60 }
        }
    }
}

extension Alarm {
    fileprivate var sortKey: String { credentialID?.description ?? "" }
}
