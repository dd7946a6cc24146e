package import Localization

/// The output of `wxkeeper reload`.
///
/// The reload result itself is formatted by the node.
package enum ReloadPhrase {
    package static func noNode(socket: String) -> Localized {
        Localized(
            en: """
                no node with this configuration is listening on \(verbatim: socket); start the node, check --config, \
                or set WXKEEPER_STATE to the state directory that the node uses
                """,
            zh: """
                \(verbatim: socket) 上没有使用该配置的节点在监听；\
                请确认节点已启动、--config 无误，或用 WXKEEPER_STATE 指定节点实际使用的数据目录
                """
        )
    }

    package static func permissionDenied(socket: String) -> Localized {
        Localized(
            en:
                "cannot connect to \(verbatim: socket): permission denied; run this as root or as the node's user",
            zh: "没有权限连接 \(verbatim: socket)；请以 root 或运行节点的用户执行本命令"
        )
    }

    package static let keepsPreviousConfiguration = Localized(
        en: "The node is still using its previous configuration.",
        zh: "节点继续使用原配置。"
    )

    package static let appliedTheRest = Localized(
        en: "The rest of the configuration has been reloaded.",
        zh: "其余配置已重新加载。"
    )

    package static let noResponse = Localized(
        en: "the node did not respond; check its log to see whether it reloaded",
        zh: "节点没有响应，请查看它的日志，确认是否已重新加载"
    )
}
