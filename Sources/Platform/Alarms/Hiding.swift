import KeeperCore

/// Which alarms are only a consequence of another, or cannot be checked while it lasts.
///
/// A hidden alarm is not shown or sent, and gets no all-clear.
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
        let id = cause.credentialID
        return switch cause.topic {
        case "redis-unreachable": [.all("no-leader"), .all("node-cannot-reach-redis")]
        case "node-cannot-reach-redis": [.onNode("call-log-failing", cause.node)]
        case "node-cannot-reach-wechat": [.onNode("webhook-failing", cause.node), .onNode("dns-failing", cause.node)]
        case "no-token":
            [
                .ofCredential("renewal-failing", id), .ofCredential("check-failing", id),
                .ofCredential("classic-expiring", id), .ofTickets("no-token", token: id),
                .ofTickets("renewal-failing", token: id), .all("nothing-to-serve"),
            ]
        default: []
        }
    }
}
