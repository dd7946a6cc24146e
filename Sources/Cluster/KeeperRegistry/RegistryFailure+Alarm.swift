package import Alarms
package import KeeperCore
package import KeeperStore
package import Localization
import Storage

extension RegistryFailure {
    package func alarm(on node: NodeName) -> Alarm {
        let message = message(on: node)
        return Alarm(.registry, message: message, name: message.code)
    }

    private func message(on node: NodeName) -> Message {
        switch self {
        case .outOfSync(let error):
            Message(
                code: "registry-out-of-sync",
                severity: .critical,
                summary: Localized(
                    en: "node \(node) cannot sync app and client changes with Redis: \(error.message)",
                    zh: "节点 \(node) 无法通过 Redis 同步应用和客户端的变更：\(error.message)"
                ),
                advice: Localized(
                    en:
                        "run `wxkeeper check --live --config FILE` on that node. For now, it gets changes from its peers",
                    zh: "请在该节点上运行 `wxkeeper check --live --config FILE`。恢复之前，它只能从其他节点获取变更"
                )
            )
        case .unsaved(let error):
            Message(
                code: "registry-unsaved",
                severity: .warning,
                summary: Localized(
                    en: """
                        node \(node) is rejecting app and client changes because it cannot save them: \
                        \(error.diskMessage)
                        """,
                    zh: "节点 \(node) 无法保存应用和客户端的变更，暂不受理修改：\(error.diskMessage)"
                ),
                advice: Localized(
                    en: """
                        fix its node.state directory. Until then, restarting the node while Redis is unavailable makes \
                        recently revoked keys valid again
                        """,
                    zh: "请修复该节点的 node.state 目录。修复之前，它如果在 Redis 不可用时重启，最近吊销的密钥会恢复有效"
                ),
                cause: error.diskMessage
            )
        case .conflict(let item):
            Message(
                code: "registry-conflict",
                severity: .warning,
                summary: Localized(
                    en: """
                        \(item) was added at run time, but an entry in the configuration file on node \(node) has the \
                        same name or publish key
                        """,
                    zh: "\(item) 是在线添加的，但节点 \(node) 的配置文件里有同名的项或相同的 publish 键"
                ),
                advice: Localized(
                    en: """
                        remove the entry from that file and reload. Until then, the file takes precedence on that node
                        """,
                    zh: "请从该配置文件中删除后重新加载。在此之前，该节点以配置文件为准"
                )
            )
        case .unusable(let item):
            Message(
                code: "registry-unusable",
                severity: .critical,
                summary: Localized(
                    en: "node \(node) is ignoring \(item) because its settings require a newer version",
                    zh: "节点 \(node) 版本过低，无法识别\(item) 的配置，已将其忽略"
                ),
                advice: Localized(en: "upgrade that node", zh: "请升级该节点")
            )
        }
    }
}

extension RegistryFile.Unusable {
    package var message: Message {
        switch self {
        case .unreadable(let error): error.diskMessage
        case .undecryptable(let path, let isSingleNode): .registryCopyUnusable(path: path, isSingleNode: isSingleNode)
        }
    }
}

extension Message {
    fileprivate static func registryCopyUnusable(path: String, isSingleNode: Bool) -> Message {
        Message(
            code: "registry-copy-unusable",
            severity: .critical,
            summary: Localized(
                en: "cannot decrypt \(verbatim: path), which stores the apps and clients that were changed at run time",
                zh: "无法解密 \(verbatim: path)，该文件保存着在线修改过的应用和客户端"
            ),
            advice: isSingleNode ? adviceForSingleNode : adviceForCluster
        )
    }

    private static let adviceForCluster = Localized(
        en: """
            if cluster.secret or cluster.name has changed, set cluster.secondary-secret to the old secret. Otherwise \
            the file is damaged, so restore it from a backup. As a last resort, move the file elsewhere. Its apps are \
            then lost and revoked keys become valid again, unless another node has a copy
            """,
        zh: """
            如果改过 cluster.secret 或 cluster.name，请把原来的密钥填入 cluster.secondary-secret；否则是文件已损坏，请从备份恢复。\
            实在无法恢复时可以移走该文件；如果没有其他节点可供同步，其中的应用会丢失，已吊销的密钥会恢复有效
            """
    )

    private static let adviceForSingleNode = Localized(
        en: """
            if the secret has changed, put the old one in a file named secondary-secret in the same directory. That \
            is the previous file named secret, or cluster.secret if this node has left a cluster. Otherwise the file \
            is damaged, so restore the directory from a backup. As a last resort, move the file elsewhere. Its apps \
            are then lost and revoked keys become valid again
            """,
        zh: """
            如果换过密钥，请把原来的密钥（原来的 secret 文件；从集群改为单节点时是 cluster.secret）保存到同一目录下的 \
            secondary-secret 文件；否则是文件已损坏，请从备份恢复整个目录。\
            实在无法恢复时可以移走该文件，但其中的应用会丢失，已吊销的密钥会恢复有效
            """
    )
}
