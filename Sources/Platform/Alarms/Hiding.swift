import KeeperCore

/// Which alarms are only a consequence of another, or cannot be checked while it lasts.
///
/// A hidden alarm is not shown or sent, and gets no all-clear. Each `AlarmKind` declares what it hides.
struct Hiding: Sendable {
    /// The alarms on a topic, and where they are.
    private enum Target: Hashable {
        case all(String)
        case onNode(String, NodeName?)
        case ofCredential(String, CredentialID?)
        case ofTickets(String, token: CredentialID?)
    }

    private let targets: Set<Target>

    init(by alarms: [Alarm]) {
        targets = Set(alarms.map(\.subject).flatMap(Self.consequences))
    }

    func hides(_ subject: Alarm.Subject) -> Bool {
        let topic = subject.topic
        let candidates: [Target] = [
            .all(topic), .onNode(topic, subject.node), .ofCredential(topic, subject.credentialID),
            .ofTickets(topic, token: subject.credentialID?.parent),
        ]
        return candidates.contains(where: targets.contains)
    }

    private static func consequences(of cause: Alarm.Subject) -> [Target] {
        AlarmKind.consequences(ofTopic: cause.topic).map { consequence in
            switch consequence {
            case .anywhere(let kind): .all(kind.topic)
            case .onSameNode(let kind): .onNode(kind.topic, cause.node)
            case .ofSameCredential(let kind): .ofCredential(kind.topic, cause.credentialID)
            case .ofItsTickets(let kind): .ofTickets(kind.topic, token: cause.credentialID)
            }
        }
    }
}
