import Alarms
import KeeperCore
import Localization

extension Alarm {
    /// Decides how the webhook and the log treat one of the core's alarms.
    ///
    /// - Parameter isAppStopped: Whether the same credential has a `stopped` alarm.
    init(_ alarm: ClusterAlarm, message: Message, isAppStopped: Bool) {
        self.init(message, about: alarm.credentialID)
        subject.topic = alarm.topic.rawValue
        isLogged = false

        switch alarm {
        case .notReady, .stateFile, .noLeader, .classicExpiring:
            break
        case .storeUnreachable:
            hiddenSubjects = [Subject(.noLeader), Subject(.localOutage)]
        case .storeRejecting(let rejection):
            hiddenSubjects = [Subject(.noLeader), Subject(.localOutage)]
            remedy = String(describing: rejection.redisReason)
        case .foreignData:
            isUrgent = true
            isLogged = true
        case .localOutage:
            // Do not hide the outage alarm: if one was sent, it needs its all-clear.
            isLogged = true
        case .duplicateNodeName, .nodesDiffer:
            isLogged = true
        case .noToken(let id, _):
            // If a stopped app has no token either, the first message must say so.
            isUrgent = isAppStopped
            hiddenSubjects = Self.subjects(hiddenByMissing: id)
        case .stopped(let id, let failure), .failing(let id, let failure):
            isUrgent = alarm.kind == .stopped
            remedy = failure.remedy
            explainedBy = Subject(.noToken, about: id)
        case .addressRejected(_, let failure):
            isUrgent = true
            isLogged = true
            remedy = failure.remedy
        case .externalRotation:
            isUrgent = true
        }
    }

    /// The alarms that `Snapshot.alarms` omits while a token is missing.
    private static func subjects(hiddenByMissing token: CredentialID) -> [Subject] {
        guard !token.isTicket else { return [] }
        let tickets = TicketType.allCases.map { CredentialID(token.app, ticket: $0) }
        let aboutTickets = tickets.flatMap { [Subject(.noToken, about: $0), Subject(.failing, about: $0)] }
        return [Subject(.classicExpiring, about: token)] + aboutTickets
    }
}

extension ClusterAlarm {
    /// See `Alarm.Subject.topic`.
    var topic: Kind {
        switch kind {
        case .storeRejecting: .storeUnreachable
        case .stopped: .failing
        default: kind
        }
    }
}

extension Alarm.Subject {
    fileprivate init(_ topic: ClusterAlarm.Kind, about credentialID: CredentialID? = nil) {
        self.init(topic: topic.rawValue, credentialID: credentialID)
    }
}

extension FetchFailure {
    /// The errcode as a string, or nil if there is none or it only means that WeChat is busy (-1).
    fileprivate var remedy: String? {
        guard let errcode, errcode > 0 else { return nil }
        return errcode.description
    }
}
