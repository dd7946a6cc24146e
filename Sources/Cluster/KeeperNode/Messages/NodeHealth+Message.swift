package import KeeperCore
package import Localization

extension NodeHealth.ReasonNotReady {
    package var message: Message {
        switch self {
        case .draining:
            Message(
                code: "not-ready",
                severity: .warning,
                summary: Localized(en: "this node is shutting down", zh: "本节点正在停止")
            )
        case .stuck:
            Message(
                code: "not-ready",
                severity: .critical,
                summary: Localized(en: "this node's main loop is stuck", zh: "本节点的主循环已卡住"),
                advice: Localized(en: "save its log and restart it", zh: "请保存日志后重启")
            )
        case .starting:
            Message(
                code: "not-ready",
                severity: .warning,
                summary: Localized(
                    en: "this node has not loaded the stored tokens yet",
                    zh: "本节点还没有加载已保存的 token"
                ),
                advice: Localized(
                    en: "if this persists, run `wxkeeper check --live --config FILE`",
                    zh: "如果长时间未恢复，请运行 `wxkeeper check --live --config FILE`"
                )
            )
        case .awaitingChanges:
            Message(
                code: "not-ready",
                severity: .critical,
                summary: Localized(
                    en: "this node started with empty state, and has not loaded the run-time apps and clients yet",
                    zh: "本节点启动时没有本地数据，还没有加载在线添加的应用和客户端"
                ),
                advice: Localized(en: "restore its connection to Redis", zh: "请恢复它与 Redis 的连接")
            )
        case .awaitingTokens:
            Message(
                code: "not-ready",
                severity: .warning,
                summary: Localized(en: "the first tokens are still being fetched", zh: "正在首次获取 token"),
                advice: Localized(en: "wait a few seconds", zh: "请稍等几秒")
            )
        case .noValidToken:
            Message(
                code: "not-ready",
                severity: .critical,
                summary: Localized(en: "no app has a valid token", zh: "所有应用都没有可用的 token"),
                advice: Localized(en: "the console shows the reason for each app", zh: "具体原因见控制台")
            )
        case .degraded:
            Message(
                code: "not-ready",
                severity: .warning,
                summary: Localized(
                    en: "this node has a fault, and leaves its traffic to healthier nodes",
                    zh: "本节点存在故障，流量已交给其他节点"
                ),
                advice: Localized(en: "the console shows the fault", zh: "具体故障见控制台")
            )
        case .outOfSync:
            Message(
                code: "not-ready",
                severity: .critical,
                summary: Localized(
                    en: "this node is cut off from the cluster and cannot confirm that its tokens are valid",
                    zh: "本节点已脱离集群，无法确认 token 是否有效"
                ),
                advice: Localized(en: "restore its connection to Redis", zh: "请恢复它与 Redis 的连接")
            )
        }
    }
}
