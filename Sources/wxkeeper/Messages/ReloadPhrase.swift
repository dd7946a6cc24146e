package import Localization

/// What `wxkeeper reload` says by itself; the node words its own verdict.
package enum ReloadPhrase {
    /// `file` is nil if the command was given none.
    package static func noNode(file: String?) -> Localized {
        guard let file else {
            return Localized(
                en: "no node is running here from these variables alone; add --config FILE, or start it",
                zh: "本机没有仅用这些环境变量启动的节点；请加上 --config 指定配置文件，或先启动节点"
            )
        }
        return Localized(
            en: "no node is running here with \(verbatim: file); start it, or run this command in the node's container",
            zh: "本机没有使用 \(verbatim: file) 的节点在运行；请先启动节点，节点在容器里时请进入容器执行"
        )
    }

    package static func nodeOfOtherUser(_ user: String) -> Localized {
        Localized(
            en: "the node runs as \(user); run this command as that user or as root",
            zh: "节点以 \(user) 用户运行，请用该用户或 root 执行本命令"
        )
    }

    package static func keepsPreviousConfiguration(user: String) -> Localized {
        Localized(
            en: "The node, which runs as \(user), keeps its previous configuration.",
            zh: "节点（运行用户：\(user)）继续使用原配置。"
        )
    }

    package static let noAnswer = Localized(
        en: "the node did not answer; its log says whether it has reloaded",
        zh: "节点没有响应，请查看它的日志，确认是否已重新加载"
    )
}
