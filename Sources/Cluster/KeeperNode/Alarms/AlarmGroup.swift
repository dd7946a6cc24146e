import Alarms
import Basics
import KeeperCore

/// A group of core alarms that differ only in their app, and so share one message.
///
/// Ten thousand apps may have the same alarm at once. An alarm about the node or the cluster is a group by itself.
struct AlarmGroup {
    /// The fields that must match for alarms to share a message.
    private enum Key: Hashable {
        case single(ClusterAlarm)
        case externalRotation(isStable: Bool)
        case credentials(ClusterAlarm.Kind, noun: String, FetchFailure.Reason?, NodeName?, address: Excerpt?)

        init(_ alarm: ClusterAlarm) {
            guard let id = alarm.credentialID else {
                self = .single(alarm)
                return
            }
            if case .externalRotation(_, _, let isStable) = alarm {
                self = .externalRotation(isStable: isStable)
                return
            }
            let error = alarm.failure?.weChatError
            let reason = alarm.failure?.signature
            self = .credentials(alarm.kind, noun: id.noun, reason, error?.node, address: error?.address)
        }
    }

    /// Never empty.
    let alarms: [ClusterAlarm]

    var credentialIDs: [CredentialID] { alarms.compactMap(\.credentialID) }

    /// The first alarm, with its app removed if the group has other alarms.
    ///
    /// The advice would otherwise tell the operator to refresh only that app.
    var representative: ClusterAlarm {
        let first = alarms[0]
        guard alarms.count > 1, var error = first.failure?.weChatError else { return first }
        error.app = nil
        return first.replacingReason(with: .rejected(error))
    }

    /// Divides alarms into groups.
    ///
    /// The groups, and the alarms within each, keep their order.
    static func groups(of alarms: [ClusterAlarm]) -> [AlarmGroup] {
        alarms.grouped(by: Key.init).map(AlarmGroup.init)
    }
}

extension [ClusterAlarm] {
    /// The alarms converted for the webhook and the log, most serious first.
    ///
    /// Each group's message is built only once.
    var described: [Alarm] {
        let stoppedIDs = Set(filter { $0.kind == .stopped }.map(\.credentialID))
        let ordered = ClusterAlarm.Kind.allCases.flatMap { kind in filter { $0.kind == kind }.leastTimeLeftFirst }

        // Unlike the console, a chat message has no table that shows how long each app's token has left.
        let groups = ordered.grouped(by: \.minutesLeft).flatMap(AlarmGroup.groups)
        return groups.flatMap { group in
            let message = group.representative.message
            return group.alarms.map { Alarm($0, message: message, isAppStopped: stoppedIDs.contains($0.credentialID)) }
        }.sortedBySeverity
    }

    var leastTimeLeftFirst: [ClusterAlarm] {
        sorted { $0.timeLeftOrZero < $1.timeLeftOrZero }
    }
}

extension ClusterAlarm {
    fileprivate var timeLeftOrZero: Duration { timeLeft ?? .zero }
    fileprivate var minutesLeft: Int64? { timeLeft.map { $0.wholeSeconds / 60 } }
}
