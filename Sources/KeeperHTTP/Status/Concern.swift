internal import KeeperCore

/// Something that a person should look at: what it is about, what is wrong, and what to do.
struct Concern: Equatable {
    /// An app, or a node; nil: the node that answers, or the whole cluster.
    var subject: String?
    /// How many others have the same trouble, for which the same is to be done.
    var others = 0
    let level: Verdict.Level
    let cause: Phrase
    let deed: Phrase

    /// More kinds of trouble are not told at once: somebody has enough to do.
    static let most = 12

    /// All that is wrong in the eyes of one node, the gravest first.
    static func all(in status: NodeStatus) -> [Concern] {
        let found = ofThisNode(status) + ofEarlyDeaths(status) + ofApps(status) + ofNodes(status)
        return Array((found.filter { $0.level == .bad } + found.filter { $0.level != .bad }).prefix(most))
    }

    /// Only the leader has alarms about apps and other nodes, so those concerns come from the lists instead.
    private static func ofThisNode(_ status: NodeStatus) -> [Concern] {
        let notReady = status.health.reasonsNotReady.map { Alarm(nil, .notReady([$0])) }
        let others = status.alarms.filter {
            $0.app == nil && ![.notReady, .appsDiffer, .nodeMissing].contains($0.kind)
        }
        return (notReady + others).compactMap { alarm in
            alarm.deed.map { Concern(level: alarm.kind == .notReady ? .bad : .attention, cause: alarm.cause, deed: $0) }
        }
    }

    /// One concern for all apps, named after the most recent.
    private static func ofEarlyDeaths(_ status: NodeStatus) -> [Concern] {
        let deaths = status.apps.compactMap { app in app.externalRotations.map { (app: app.app, rotations: $0) } }
        guard let last = deaths.min(by: { $0.rotations.age < $1.rotations.age }) else { return [] }
        return [
            Concern(
                subject: last.app.rawValue, others: deaths.count - 1, level: .attention,
                cause: Alarm(last.app, .externalRotation(last.rotations)).cause, deed: ExternalRotations.deed)
        ]
    }

    /// What makes apps stand together: one trouble, as grave, for which the same is to be done.
    private struct Kind: Hashable {
        let level: Verdict.Level
        let errcode: Int?
        let deed: Phrase
    }

    /// Apps with the same trouble stand together: ten thousand may have one.
    private static func ofApps(_ status: NodeStatus) -> [Concern] {
        var concerns: [Concern] = []
        var places: [Kind: Int] = [:]
        var lastIll: String?
        for app in status.apps where !app.isWell {
            let name = app.app.rawValue
            // Without a token there is no ticket, and nothing else to be done.
            if app.app.isTicket, let lastIll, name.hasPrefix("\(lastIll)#") { continue }
            lastIll = name
            let kind = Kind(
                level: (app.left ?? .zero) > .zero ? .attention : .bad,
                errcode: app.trouble?.errcode, deed: app.deed)
            if let place = places[kind] {
                concerns[place].others += 1
            } else {
                places[kind] = concerns.count
                concerns.append(Concern(subject: name, level: kind.level, cause: app.words, deed: kind.deed))
            }
        }
        return concerns
    }

    private static func ofNodes(_ status: NodeStatus) -> [Concern] {
        status.members.compactMap { node in
            node.trouble(seenBy: status.me).map {
                Concern(subject: node.member.name.rawValue, level: .attention, cause: $0.cause, deed: $0.deed)
            }
        }
    }
}
