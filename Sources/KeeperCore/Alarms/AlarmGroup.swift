/// Alarms that differ only in their app, and so share one sentence on the status page and in the chat.
///
/// Ten thousand apps may have the same alarm at once. An alarm about the node or the cluster is a group by itself.
package struct AlarmGroup {
    /// Never empty.
    package private(set) var alarms: [Alarm]

    package var credentialIDs: [CredentialID] { alarms.compactMap(\.credentialID) }

    /// The alarm whose words stand for all: the first, without its app if there are others.
    ///
    /// The advice would otherwise tell people to refresh only that app.
    package var representative: Alarm {
        let first = alarms[0]
        guard alarms.count > 1, var error = first.failure?.weChatError else { return first }
        error.app = nil
        return first.replacingFailure(with: FetchFailure(refusedWith: error))
    }

    /// Divides alarms into groups; the groups, and the alarms within each, keep the order in which they came.
    package static func groups(of alarms: [Alarm]) -> [AlarmGroup] {
        var groups: [AlarmGroup] = []
        var positions: [Key: Int] = [:]

        for alarm in alarms {
            guard let key = Key(alarm) else {
                groups.append(AlarmGroup(alarms: [alarm]))
                continue
            }
            if let position = positions[key] {
                groups[position].alarms.append(alarm)
            } else {
                positions[key] = groups.count
                groups.append(AlarmGroup(alarms: [alarm]))
            }
        }
        return groups
    }

    /// What alarms must have in common for one sentence to be true of them all.
    private struct Key: Hashable {
        /// It is that of the subject, because `stopped` and `failing` have the same words.
        let kind: Alarm.Kind
        let noun: String
        let failure: FetchFailure.Reason?
        let rejectedNode: NodeName?
        let rejectedAddress: Excerpt?

        /// Nil unless the alarm is about a token or ticket.
        init?(_ alarm: Alarm) {
            guard let credentialID = alarm.credentialID else { return nil }
            // The sentence about calls names a path and clients, which differ from app to app.
            guard alarm.kind != .quotaUsedUp, alarm.kind != .callsFailing else { return nil }
            kind = alarm.subject.kind
            noun = credentialID.noun
            failure = alarm.failure?.signature
            rejectedNode = alarm.failure?.weChatError?.node
            rejectedAddress = alarm.failure?.weChatError?.address
        }
    }
}

extension [Alarm] {
    /// Leaves out that a call failed wherever "no token" for the same credential already gives that reason.
    package var withoutRepeatedCauses: [Alarm] {
        let idsWithoutToken = Set(filter { $0.kind == .noToken }.map(\.credentialID))
        return filter { alarm in
            let isRepetition = alarm.subject.kind == .failing && idsWithoutToken.contains(alarm.credentialID)
            return !isRepetition
        }
    }
}
