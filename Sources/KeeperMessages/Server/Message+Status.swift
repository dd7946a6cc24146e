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

    package static func stepDownNotLeader(leader: Member?) -> Message {
        let place = leader.map { Localized(en: "\($0.name) at \($0.address)", zh: "\($0.name)（\($0.address)）") }
        return Message(
            code: "step-down.not-leader",
            severity: .info,
            summary: Localized(en: "this node is not the leader", zh: "本节点不是 leader"),
            advice: Localized(
                en: "ask the leader\(optional: place, prefix: ", "); while Redis is away, there is none",
                zh: "请到 leader 上操作\(optional: place, prefix: "：")。Redis 故障期间没有 leader"
            )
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
            en: "this node stepped down, but no other has taken over yet",
            zh: "本节点已让出 leader，但还没有节点接管"
        ),
        advice: Localized(en: "check the other nodes' logs", zh: "请查看其他节点的日志")
    )
}
