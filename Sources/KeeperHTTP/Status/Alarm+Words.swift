public import KeeperCore

/// One wording of each alarm for the page, the webhook and the log.
extension Alarm {
    /// What is wrong and what to do about it, in English.
    public var sentence: String { prefix + [cause.english, deed?.english].compactMap(\.self).joined(separator: ". ") }

    var prefix: String { app.map { "\($0): " } ?? "" }

    /// What is wrong.
    var cause: Phrase {
        let token = app?.isTicket == true ? "ticket" : "token"
        switch reason {
        case .notReady(let reasons):
            return Phrase("This node is not ready: ", "本节点未就绪：") + reasons.map(\.words).joined(by: "; ", "；")
        case .storeUnreachable:
            return Phrase("Redis does not answer; tokens are served from memory", "Redis 没有响应：现有 token 仍可读取")
        case .storeRefuses(let refusal):
            return PhraseBook.standard.phrase(refusal.reason) + Phrase(" (\(refusal.code))", "（\(refusal.code)）")
        case .foreignWriting:
            return Phrase(
                "Redis holds data that no node of this cluster wrote; it is ignored", "Redis 里有不是本集群写入的数据，已忽略")
        case .noLeader:
            return Phrase(
                "Nobody leads right now; tokens are served from memory", "当前没有 leader：现有 token 仍可读取，但不会更新")
        case .noToken: return Phrase("no valid \(token)", "没有可用的 \(token)")
        case .nameContested(let address):
            return Phrase("Another process, at \(address), uses this node's name", "\(address) 上的另一个进程与本节点重名")
        case .appsDiffer(let leader):
            return Phrase("This node and the leader, \(leader), keep different apps", "本节点与 leader \(leader) 的应用列表不同")
        case .stopped(let trouble):
            return PhraseBook.standard.phrase(trouble.summary)
                + Phrase("; it is asked once an hour until the configuration changes", "；配置修改之前每小时重试一次")
        case .externalRotation(let rotations): return rotations.words + Phrase(". ", "。") + ExternalRotations.causes
        case .nodeMissing(let nodes): return nodes.map { $0.prefix + $0.absence }.joined(by: "; ", "；")
        case .failing(let trouble):
            return Phrase("no new \(token): ", "没有取到新 \(token)：") + PhraseBook.standard.phrase(trouble.summary)
        }
    }

    /// What to do; nil where that depends on the app (`AppStatus.deed`).
    var deed: Phrase? {
        switch reason {
        case .noToken, .stopped, .failing: nil
        case .notReady(let reasons): reasons.first?.deed
        case .storeUnreachable:
            Phrase("Check that it is running and that this machine can reach it: ", "检查 Redis 是否在运行，以及本机能否连上：")
                + Phrase(same: "sudo -u wxkeeper wxkeeper check --live --config /etc/wxkeeper/wxkeeper.yaml")
        case .storeRefuses(let refusal): PhraseBook.standard.phrase(refusal.remedy).capitalized
        case .foreignWriting:
            Phrase(
                "Look for another cluster with this cluster.name, or a node with another cluster.secret. If there is "
                    + "none, somebody else can write to Redis: change its password",
                "检查是否有 cluster.name 相同的另一个集群，或者 cluster.secret 不同的节点。如果都没有，说明有人能写这个 Redis：请更换它的密码")
        case .noLeader:
            Phrase("If this lasts more than ten seconds, read each node's log", "如果持续十秒以上，请查看各节点的日志")
        case .nameContested: Phrase("Give every node its own node.id", "给每个节点配置不同的 node.id")
        case .appsDiffer: SeenMember.deedIfAppsDiffer
        case .externalRotation: ExternalRotations.deed
        case .nodeMissing: SeenMember.deedIfMissing
        }
    }

    /// A few words for an alarm that is over.
    var name: String {
        let words =
            switch kind {
            case .notReady: "node not ready"
            case .storeUnreachable: "Redis unreachable"
            case .storeRefuses: "Redis refusing"
            case .foreignWriting: "foreign data in Redis"
            case .noLeader: "no leader"
            case .noToken: "no valid token"
            case .nameContested: "two nodes with one name"
            case .appsDiffer: "nodes with different apps"
            case .stopped: "refused configuration"
            case .externalRotation: "tokens ending early"
            case .nodeMissing: "missing node (back, or gone for a day)"
            case .failing: "failing calls"
            }
        return prefix + words
    }
}

extension ExternalRotations {
    /// How often, and when.
    var words: Phrase {
        let span = Phrase(span: age.wholeSeconds)
        return Phrase(
            "its token ended early \(count == 1 ? "" : "\(count) times, most recently ")\(span.english) ago",
            "token 提前失效 \(count) 次，最近一次在 \(span.chinese)前")
    }

    static let causes = Phrase(
        "Another program fetches tokens for this app or sent force_refresh, perhaps one of our own nodes with another "
            + "Redis (address or database number). Or WeCom ended the token early, or Redis was restored from an old "
            + "copy",
        "有别的程序在获取这个应用的 token 或调用了 force_refresh，可能就是连到另一个 Redis（地址或库编号不同）的 wxkeeper 节点。"
            + "也可能是企业微信让它提前失效，或 Redis 从旧备份恢复过")

    static let deed = Phrase(
        "The leader replaces the token. Check that all nodes have the same cluster.redis and list each other on the "
            + "status page, and make other programs get the token from wxkeeper",
        "leader 会自动更换 token。请确认各节点的 cluster.redis 一致、在状态页上能互相看到，并让其他程序改从 wxkeeper 获取 token")
}

extension SeenMember {
    var prefix: Phrase { Phrase("Node \(member.name): ", "节点 \(member.name)：") }

    /// What is wrong with this node, as `me` sees it.
    func trouble(seenBy me: Member) -> (cause: Phrase, deed: Phrase)? {
        if isMissing { return (absence, Self.deedIfMissing) }
        guard keepsOtherApps(than: me) else { return nil }
        return (Phrase("keeps other apps than \(me.name)", "应用列表与 \(me.name) 不同"), Self.deedIfAppsDiffer)
    }

    /// Our own entry does not count: after a reload it lags behind for a tick.
    func keepsOtherApps(than me: Member) -> Bool { member.name != me.name && member.appsDigest != me.appsDigest }

    fileprivate var absence: Phrase { Phrase("gone for ", "失联 ") + Phrase(span: silence.wholeSeconds) }

    fileprivate static let deedIfMissing = Phrase(
        "If it has stopped, start it. If it is running, it cannot reach this Redis: leave it running, and check its "
            + "network and its cluster.redis",
        "如果它已停止，请启动它。如果还在运行，说明它连不上这个 Redis：不要重启，检查它的网络和 cluster.redis")

    fileprivate static let deedIfAppsDiffer = Phrase(
        "Give all nodes the same list of apps and reload them (SIGHUP): only the leader's apps are fetched",
        "让所有节点的应用列表一致，再重新加载（SIGHUP）：只有 leader 配置了的应用才会更新")
}
