package import KeeperCore
package import Localization

/// Errors returned by the `/operate` routes.
extension Message {
    package static let stepDownNoLeader = Message(
        code: "step-down.no-leader",
        severity: .info,
        summary: Localized(en: "there is currently no leader to step down", zh: "当前没有 leader，无法切换"),
        advice: Localized(
            en: "check the console. There is no leader while Redis is unavailable",
            zh: "请查看控制台。Redis 故障期间没有 leader"
        )
    )

    package static func stepDownLeaderChanged(to leader: NodeName) -> Message {
        Message(
            code: "step-down.leader-changed",
            severity: .info,
            summary: Localized(
                en: "the step-down was skipped because node \(leader) has just taken over",
                zh: "leader 刚刚已切换到节点 \(leader)，本次操作未执行"
            ),
            advice: Localized(en: "try again if that node should step down too", zh: "如果还要切换，请再试一次")
        )
    }

    package static func stepDownNoResponse(cause: Message) -> Message {
        Message(
            code: "step-down.no-response",
            severity: .info,
            summary: Localized(
                en: "cannot confirm that the leader stepped down: \(cause)",
                zh: "无法确认 leader 是否已切换：\(cause)"
            ),
            cause: cause
        )
    }

    static func cannotForward(from node: NodeName, cause: Message) -> Message {
        Message(
            code: "ping-failed",
            severity: .info,
            summary: Localized(en: "node \(node) cannot forward reports: \(cause)", zh: "节点 \(node) 无法转发上报：\(cause)"),
            cause: cause
        )
    }

    package static let stepDownNoPeer = Message(
        code: "step-down.no-peer",
        severity: .info,
        summary: Localized(en: "no other node is available to take over", zh: "没有其他节点可以接管"),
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
