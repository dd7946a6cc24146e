package import Localization

/// Messages in `/status` and `/history`.
extension Message {
    package static let allHealthy = Message(
        code: "healthy",
        severity: .info,
        summary: Localized(en: "everything is working", zh: "一切正常")
    )

    package static func historyUnreadable(cause: Message) -> Message {
        Message(
            code: "history-unreadable",
            severity: .info,
            summary: Localized(
                en: "leader changes and token events are missing: \(cause)",
                zh: "暂时读不到 leader 切换和 token 记录：\(cause)"
            ),
            advice: Localized(en: "check the console", zh: "请查看控制台"),
            cause: cause
        )
    }
}
