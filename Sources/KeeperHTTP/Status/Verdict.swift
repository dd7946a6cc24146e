internal import KeeperCore

/// How the cluster is, as one node sees it, in one sentence.
struct Verdict {
    let level: Level
    let summary: Phrase

    /// How much attention it asks for.
    enum Level: String, Encodable {
        /// Nobody needs to look.
        case well
        /// Tokens are served, but an operator should look.
        case attention
        /// This node should not be asked for tokens.
        case bad
    }

    /// An early death of a token keeps the cluster from being well for this long, on followers too.
    private static let recently = Duration.seconds(600)

    init(_ status: NodeStatus) { (level, summary) = Self.judge(status) }

    private static func judge(_ status: NodeStatus) -> (Level, Phrase) {
        let health = status.health
        guard health.isReady else {
            let refusal = health.storeRefusal.map { [$0.words] } ?? []
            let reasons = (health.reasonsNotReady.map(\.words) + refusal).joined(by: "; ", "；")
            return (.bad, Phrase("This node is not ready: \(reasons.english)", "本节点未就绪：\(reasons.chinese)"))
        }
        if let refusal = health.storeRefusal { return (.attention, refusal.words) }
        // Without Redis a node cannot know whether anybody leads.
        if !health.isStoreReachable { return (.attention, Alarm(nil, .storeUnreachable).cause) }
        if health.leader == nil { return (.attention, Alarm(nil, .noLeader).cause) }
        if health.isStale {
            return (.attention, Phrase("This node cannot confirm that it is up to date", "本节点无法确认自己的数据是最新的"))
        }
        let concerns = sentences(about: status)
        guard concerns.isEmpty else { return (.attention, concerns.joined(by: ". ", "。")) }
        let count = health.appCount
        return (
            .well,
            count == 1 ? Phrase("The app is well", "应用正常") : Phrase("All \(count) apps are well", "\(count) 个应用全部正常")
        )
    }

    /// What an operator should look at while this node serves and is in step: all of it, since none explains the rest.
    private static func sentences(about status: NodeStatus) -> [Phrase] {
        let health = status.health
        var sentences: [Phrase] = []
        if health.illCount > 0 {
            let verb = health.illCount == 1 ? "needs" : "need"
            sentences.append(
                Phrase(
                    "\(health.illCount) of \(health.appCount) apps \(verb) attention",
                    "\(health.appCount) 个应用里有 \(health.illCount) 个需要处理"))
        }
        if status.apps.contains(where: { $0.externalRotations?.age ?? recently < recently }) {
            sentences.append(
                Phrase("A token ended early: another program may be fetching tokens", "有 token 提前失效：可能有别的程序在获取 token"))
        }
        let troubled = status.members.compactMap { node in
            node.trouble(seenBy: status.me).map { node.prefix + $0.cause }
        }
        if var first = troubled.first {
            let others = troubled.count - 1
            if others > 0 {
                first.english += "; and \(others) more node\(others == 1 ? "" : "s")"
                first.chinese += "；另有 \(others) 个节点"
            }
            sentences.append(first)
        }
        return sentences + status.alarms.filter { $0.kind == .foreignWriting || $0.kind == .nameContested }.map(\.cause)
    }
}
