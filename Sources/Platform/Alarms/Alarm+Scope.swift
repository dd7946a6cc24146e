package import KeeperConfiguration
import KeeperCore

extension [Alarm] {
    /// The kinds that affect every team, and whose messages name no app or client unless the alarm has an `owner`.
    private static let sharedKinds: Set = [
        "call-log-failing", "certificate-expired", "certificate-expiring", "certificate-unusable", "clock-wrong",
        "dns-failing", "duplicate-node-name", "events-lost", "events-waiting", "inbox-failing", "inbox-filling",
        "no-leader", "node-cannot-reach-redis", "node-cannot-reach-wechat", "node-crashing", "node-missing",
        "nodes-differ", "not-ready", "peer-unreachable", "redis-foreign-data", "redis-rejecting", "redis-unreachable",
        "secret-rotation", "state-file", "webhook-failing",
    ]

    /// The alarms about the scope's apps and clients, and those that affect everyone.
    package func limited(to scope: Scope) -> [Alarm] {
        guard !scope.isEverything else { return self }
        return flatMap { $0.parts ?? [$0] }.filter { alarm in
            if let subscriber = alarm.subscriber { return scope.includes(subscriber) }
            let time = alarm.factsSince ?? .max
            return switch alarm.owner ?? alarm.credentialID.map({ .app($0.app) }) {
            case .app(let id): scope.includes(id, at: time)
            case .client(let id): scope.owns(client: id, at: time)
            case nil: Self.sharedKinds.contains(alarm.kind)
            }
        }
    }
}
