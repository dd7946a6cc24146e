import KeeperCore

/// What an alarm is about, which stays the same while its details change.
///
/// Kinds that turn into each other share a subject, so that there is no false all-clear between them.
struct AlarmSubject: Hashable {
    let kind: Alarm.Kind
    private let credentialID: CredentialID?
    /// The node that is missing, the app or client in which nodes differ, or the role of a certificate.
    let name: String?

    init(_ kind: Alarm.Kind, of credentialID: CredentialID? = nil, name: String? = nil) {
        self.kind =
            switch kind {
            case .stopped: .failing
            case .storeRefuses: .storeUnreachable
            case .certificateExpired: .certificateExpiring
            default: kind
            }
        self.credentialID = credentialID
        self.name = name
    }

    /// The subjects that `Snapshot.alarms` leaves out while this one has an alarm, although they may not be over.
    var hiddenSubjects: [AlarmSubject] {
        if kind == .storeUnreachable {
            return [AlarmSubject(.noLeader)]
        }
        guard kind == .noToken, let token = credentialID, !token.isTicket else { return [] }

        var hidden = [AlarmSubject(.classicExpiring, of: token)]
        for type in TicketType.allCases {
            let ticket = CredentialID(token.app, ticket: type)
            hidden += [AlarmSubject(.noToken, of: ticket), AlarmSubject(.failing, of: ticket)]
        }
        return hidden
    }
}

extension Alarm {
    var subject: AlarmSubject { AlarmSubject(kind, of: credentialID, name: subjectName) }

    private var subjectName: String? {
        switch self {
        case .nodeMissing(let node, _): node.rawValue
        case .differs(let difference, _, _): difference.item?.name
        case .certificateExpiring(_, let role, _): role.rawValue
        case .certificateExpired(_, let role): role.rawValue
        case .certificateUnusable(_, let role, _): role.rawValue
        default: nil
        }
    }
}
