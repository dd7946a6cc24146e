package import Alarms
package import KeeperCore
package import Localization
import Storage

extension RegistryFailure {
    package func alarm(on node: NodeName) -> Alarm {
        let message = message(on: node)
        return Alarm(message, kind: "registry", name: message.code)
    }

    private func message(on node: NodeName) -> Message {
        switch self {
        case .outOfSync(let error):
            Message(
                code: "registry-out-of-sync",
                severity: .critical,
                summary: Localized(
                    en: "node \(node) cannot exchange changes to apps and clients with Redis: \(error.message)",
                    zh: "节点 \(node) 无法通过 Redis 同步应用和客户端的变更：\(error.message)"
                ),
                advice: Localized(
                    en:
                        "run wxkeeper check --live on that node; until then, a key that is revoked may still work there",
                    zh: "请在该节点上运行 wxkeeper check --live。恢复之前，新吊销的密钥在该节点可能仍然有效"
                )
            )
        case .unsaved(let error):
            Message(
                code: "registry-unsaved",
                severity: .warning,
                summary: Localized(
                    en: "node \(node) cannot save changes to apps and clients, and so takes none: \(error.diskMessage)",
                    zh: "节点 \(node) 无法保存应用和客户端的变更，暂不受理修改：\(error.diskMessage)"
                ),
                advice: Localized(
                    en:
                        "repair its node.state; if it restarts without Redis before that, it forgets recent revocations",
                    zh: "请修复该节点的 node.state 目录。修复之前，它如果在 Redis 不可用时重启，最近吊销的密钥会恢复有效"
                ),
                cause: error.diskMessage
            )
        case .conflict(let item):
            Message(
                code: "registry-conflict",
                severity: .warning,
                summary: Localized(
                    en: "\(item) was added at run time, but the file of node \(node) has the same name or publish key",
                    zh: "\(item) 是在线添加的，但节点 \(node) 的配置文件里有同名的项或相同的 publish 键"
                ),
                advice: Localized(
                    en: "take it out of that file and reload; until then, that node goes by its file",
                    zh: "请从该配置文件中删除后重新加载。在此之前，该节点以配置文件为准"
                )
            )
        case .unusable(let item):
            Message(
                code: "registry-unusable",
                severity: .critical,
                summary: Localized(
                    en: "node \(node) leaves out \(item), whose settings need a later version",
                    zh: "节点 \(node) 版本过低，无法识别\(item) 的配置，已将其忽略"
                ),
                advice: Localized(en: "upgrade that node", zh: "请升级该节点")
            )
        }
    }
}

extension Message {
    package static func registryCopyUnusable(path: String) -> Message {
        Message(
            code: "registry-copy-unusable",
            severity: .critical,
            summary: Localized(
                en: "cannot open \(verbatim: path), the copy of the apps and clients that were changed at run time",
                zh: "无法打开 \(verbatim: path)，该文件保存着在线修改过的应用和客户端"
            ),
            advice: Localized(
                en: """
                    if cluster.secret or cluster.name has changed, put the old secret in cluster.previous-secret; \
                    otherwise check the file's permissions, or restore it from a backup. \
                    To leave a cluster, move the file away; unless another node supplies its entries, \
                    its apps are lost and revoked keys work again
                    """,
                zh: """
                    如果改过 cluster.secret 或 cluster.name，请把原来的密钥填入 cluster.previous-secret；\
                    否则请检查文件权限，或从备份恢复。要让节点退出集群，请移走该文件；\
                    此后如果没有其他节点可供同步，其中的应用会丢失，已吊销的密钥会恢复有效
                    """
            )
        )
    }
}
