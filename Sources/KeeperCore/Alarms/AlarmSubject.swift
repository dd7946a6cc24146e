/// What an alarm is about, which stays the same while its details change.
package struct AlarmSubject: Hashable, Sendable {
    /// Kinds that turn into each other share one, so that there is no false all-clear between them.
    let kind: Alarm.Kind
    var credentialID: CredentialID?
    /// The node that is missing, the app or client in which nodes differ, the role of a certificate, or a path.
    var name: String?

    /// The subjects that `Snapshot.alarms` leaves out while this one has an alarm, although they may not be over.
    ///
    /// The chat gets a false all-clear for any that is missing here.
    package var hiddenSubjects: [AlarmSubject] {
        if kind == .storeUnreachable {
            return [AlarmSubject(kind: .noLeader)]
        }
        guard kind == .noToken, let token = credentialID, !token.isTicket else { return [] }

        var hidden = [AlarmSubject(kind: .classicExpiring, credentialID: token)]
        for type in TicketType.allCases {
            let ticket = CredentialID(token.app, ticket: type)
            hidden.append(AlarmSubject(kind: .noToken, credentialID: ticket))
            hidden.append(AlarmSubject(kind: .failing, credentialID: ticket))
        }
        return hidden
    }
}

extension Alarm {
    package var subject: AlarmSubject {
        switch self {
        case .notReady, .stateFile, .foreignWriting, .noLeader, .reloadFailed, .nameContested, .moreDifferences,
            .webhookFailing:
            AlarmSubject(kind: kind)
        case .storeUnreachable, .storeRefuses:
            AlarmSubject(kind: .storeUnreachable)
        case .certificateExpiring(_, let role, _), .certificateExpired(_, let role):
            AlarmSubject(kind: .certificateExpiring, name: role.rawValue)
        case .certificateUnusable(_, let role, _):
            AlarmSubject(kind: kind, name: role.rawValue)
        case .differs(let difference, _, _):
            AlarmSubject(kind: kind, name: difference.item?.name)
        case .registry(_, let failure):
            AlarmSubject(kind: kind, name: failure.topic)
        case .nodeMissing(let node, _):
            AlarmSubject(kind: kind, name: node.rawValue)
        case .stopped, .failing:
            AlarmSubject(kind: .failing, credentialID: credentialID)
        case .quotaUsedUp(let calls, _):
            AlarmSubject(kind: kind, credentialID: credentialID, name: calls.path)
        case .callsUnrecorded:
            AlarmSubject(kind: kind)
        case .callbacks(let alarm):
            AlarmSubject(kind: kind, name: alarm.topic)
        case .noToken, .classicExpiring, .addressRefused, .externalRotation, .callsFailing:
            AlarmSubject(kind: kind, credentialID: credentialID)
        }
    }
}
