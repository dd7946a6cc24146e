package import KeeperCore

/// What operators read on the status page, and in answer to their commands.
extension Message {
    // MARK: Concerns that raise no alarm

    package static let allWell = Message(
        code: "all-well",
        severity: .info,
        summary: Localized(en: "everything is working", zh: "一切正常")
    )

    package static let inDoubt = Message(
        code: "in-doubt",
        severity: .warning,
        summary: Localized(
            en: "the token may no longer work, and is about to be replaced",
            zh: "token 可能已失效，即将重新获取"
        ),
        advice: Localized(
            en: "wait a minute; if this lasts, check the leader's log",
            zh: "通常一分钟内自动恢复；如果没有恢复，请查看 leader 的日志"
        )
    )

    package static func nodeUnfit(_ node: NodeName) -> Message {
        Message(
            code: "node-unfit",
            severity: .warning,
            summary: Localized(
                en: "node \(node) recently could not reach WeChat, or its IP address was refused",
                zh: "节点 \(node) 刚才连不上微信，或出口 IP 被拒绝"
            ),
            advice: Localized(
                en: "run wxkeeper check --live on that node",
                zh: "请在该节点上运行 wxkeeper check --live"
            )
        )
    }

    // MARK: Queries

    package static let tooManyQueries = Message(
        code: "too-many-queries",
        severity: .info,
        summary: Localized(
            en: "this client has too many status requests in progress",
            zh: "该客户端同时发起的状态查询过多"
        ),
        advice: Localized(en: "wait for their answers", zh: "请等待之前的请求返回")
    )

    package static func historyUnreadable(cause: Message) -> Message {
        Message(
            code: "history-unreadable",
            severity: .info,
            summary: Localized(en: "cannot read the history: \(cause)", zh: "无法读取历史记录：\(cause)"),
            advice: Localized(en: "check the status page", zh: "请查看状态页"),
            cause: cause
        )
    }

    // MARK: Stepping down

    package static let stepDownNoLeader = Message(
        code: "step-down.no-leader",
        severity: .info,
        summary: Localized(en: "no node leads at the moment, so none can step down", zh: "当前没有 leader，无法切换"),
        advice: Localized(
            en: "check the status page; while Redis is away, there is no leader",
            zh: "请查看状态页。Redis 故障期间没有 leader"
        )
    )

    package static func stepDownLeaderChanged(to leader: NodeName) -> Message {
        Message(
            code: "step-down.leader-changed",
            severity: .info,
            summary: Localized(
                en: "nothing was done, because node \(leader) has just taken over",
                zh: "leader 刚刚已切换到节点 \(leader)，本次操作未执行"
            ),
            advice: Localized(en: "ask again if that node should step down too", zh: "如果还要切换，请再试一次")
        )
    }

    package static func stepDownUnanswered(cause: Message) -> Message {
        Message(
            code: "step-down.unanswered",
            severity: .info,
            summary: Localized(
                en: "the leader may or may not have stepped down: \(cause)",
                zh: "无法确认 leader 是否已切换：\(cause)"
            ),
            cause: cause
        )
    }

    package static let stepDownNoPeer = Message(
        code: "step-down.no-peer",
        severity: .info,
        summary: Localized(en: "no other node could take over", zh: "没有其他节点可以接管"),
        advice: Localized(en: "start another node first", zh: "请先启动另一个节点")
    )

    package static let stepDownTimedOut = Message(
        code: "step-down.timed-out",
        severity: .info,
        summary: Localized(
            en: "the leader stepped down, but no other node has taken over yet",
            zh: "原 leader 已让出，但还没有节点接管"
        ),
        advice: Localized(en: "check the other nodes' logs", zh: "请查看其他节点的日志")
    )
}
