import Localization

/// The progress and errors of `wxkeeper drill`.
enum DrillPhrase {
    // MARK: Before the drill

    static func invalidLength(_ text: String) -> Localized {
        Localized(
            en: "--watch: found \(text); expected a duration from 1s to 1h, such as 2m",
            zh: "--watch 的值 \(text) 无效：请填 1s 到 1h 之间的时长，例如 2m"
        )
    }

    static func notStarted(_ obstacles: [Localized]) -> Localized {
        let list = obstacles.map { "\n  - " + $0.translated }.joined()
        return Localized(
            en: "The drill did not start, because it needs a healthy cluster:\(verbatim: list)\nSee `wxkeeper status`.",
            zh: "集群状态不满足要求，演练未开始：\(verbatim: list)\n详见 `wxkeeper status`。"
        )
    }

    static let needsAllApps = Localized(
        en: "a drill affects the whole cluster; use an admin's key, or a client that has `apps: all`",
        zh: "演练会影响整个集群，请改用管理员密钥，或 `apps: all` 的客户端"
    )

    static let nothingToRead = Localized(
        en: "none of this key's apps has a token to read; check `wxkeeper status` and the client's apps",
        zh: "该密钥能访问的应用都没有可读取的 token，请查看 `wxkeeper status`，并核对客户端的 apps"
    )

    // MARK: During the drill

    static func reading(perSecond rate: Int, appCount: Int) -> Localized {
        Localized(
            en: """
                Reading \(rate) tokens a second (apps: \(appCount)), on keep-alive and new connections, without retries.
                """,
            zh: "每秒读取 \(rate) 次 token（\(appCount) 个应用），长连接和短连接各半，失败不重试。"
        )
    }

    static func watching(for length: Duration) -> Localized {
        Localized(
            en: "Watching for \(length). Inject the fault now. Press Ctrl-C to finish early.",
            zh: "将观测 \(length)，现在可以制造故障了。按 Ctrl-C 可提前结束。"
        )
    }

    static func progress(reads: Int, failed: Int) -> Localized {
        Localized(en: "\(reads) reads, \(failed) failed", zh: "已读取 \(reads) 次，失败 \(failed) 次")
    }

    static func handingOver(to node: String) -> Localized {
        Localized(en: "asked the leader to hand over to \(node)", zh: "请求把 leader 切换到节点 \(node)")
    }

    static func stepDownSkipped(because obstacle: Localized) -> Localized {
        Localized(en: "the step-down was skipped: \(obstacle)", zh: "没有切换 leader：\(obstacle)")
    }

    static func turnFailed(of node: String, _ reason: String) -> Localized {
        Localized(
            en: "node \(node) could not be tested: \(verbatim: reason)",
            zh: "未能验证节点 \(node)：\(verbatim: reason)"
        )
    }

    static let interrupted = Localized(en: "the drill was interrupted before it finished", zh: "演练已中断")
}
