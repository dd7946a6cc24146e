package import KeeperCore
package import Localization
import Storage

extension Message {
    package static func secretSwappedEarly(on node: NodeName, lacking: [NodeName]) -> Message {
        Message(
            code: "secret-swapped-early",
            severity: .critical,
            summary: Localized(
                en: "the cluster.secret of node \(node) is missing on these nodes: \(list: lacking)",
                zh: "节点 \(list: lacking) 没有配置节点 \(node) 所用的 cluster.secret"
            ),
            advice: Localized(
                en: "add it there as cluster.secondary-secret and restart them. Do this on every node before swapping",
                zh: "请把它填入这些节点的 cluster.secondary-secret 并重启。所有节点都添加之后，才能对调两个密钥"
            )
        )
    }

    package static func secretRemovedEarly(ledgerPath: String) -> Message {
        Message(
            code: "secret-removed-early",
            severity: .critical,
            summary: Localized(
                en: "the old cluster secret was removed before the stored tokens and events were re-encrypted",
                zh: "旧的集群密钥已被移除，但 token 和事件还没有重新加密完"
            ),
            advice: Localized(
                en: """
                    put it back as cluster.secondary-secret until `wxkeeper status` lists no data that needs it. If \
                    the secret is lost, delete \(verbatim: ledgerPath) to start without that data
                    """,
                zh: """
                    请把它填回 cluster.secondary-secret，等 `wxkeeper status` 显示数据不再依赖它后再移除。\
                    如果旧密钥已经丢失，可以删除 \(verbatim: ledgerPath)，放弃这些数据后启动
                    """
            )
        )
    }

    package static let secretReplaced = Message(
        code: "secret-replaced",
        severity: .warning,
        summary: Localized(
            en: "cluster.secret has changed since the last start, so data stored with the old one cannot be decrypted",
            zh: "cluster.secret 与上次启动时不同，用旧密钥保存的数据将无法解密"
        ),
        advice: Localized(
            en: "to rotate the secret, restore the old one and first add the new one as cluster.secondary-secret",
            zh: "如需更换密钥，请改回旧密钥，先把新密钥填入 cluster.secondary-secret"
        )
    )

    package static let passesInvalidated = Message(
        code: "passes-invalidated",
        severity: .warning,
        summary: Localized(
            en: "cluster.secondary-secret was removed while passes signed with it were still valid",
            zh: "cluster.secondary-secret 已被移除，但用它签发的通行证还没有全部过期"
        ),
        consequence: Localized(
            en: "they now get errcode 42001, which makes most SDKs fetch a new pass",
            zh: "使用这些通行证会返回 42001，多数 SDK 会自动重新获取"
        )
    )

    static func startingWithoutDisk(path: String) -> Message {
        Message(
            code: "disk-slow",
            severity: .critical,
            summary: Localized(
                en: "starting although the disk that holds \(verbatim: path) is not responding",
                zh: "\(verbatim: path) 所在的磁盘没有响应，节点继续启动"
            ),
            consequence: Localized(
                en: "until it responds, the node serves tokens, but cannot save changes or pushes",
                zh: "磁盘恢复之前，节点照常提供 token，但无法保存变更和推送"
            ),
            cause: .diskSlow
        )
    }

    static func ledgerNotSaved(because error: StoreError) -> Message {
        Message(
            code: "rotation-not-saved",
            severity: .warning,
            summary: Localized(
                en: "cannot record which cluster secrets are in use: \(error.diskMessage)",
                zh: "无法记录集群密钥的使用情况：\(error.diskMessage)"
            ),
            consequence: Localized(
                en: "the next start may misjudge whether an old secret is still needed",
                zh: "下次启动时可能无法正确判断旧密钥是否仍在使用"
            ),
            cause: error.diskMessage
        )
    }

    static func reencryptionFailing(on node: NodeName, because error: StoreError) -> Message {
        Message(
            code: "reencryption-failing",
            severity: .warning,
            summary: Localized(
                en: "node \(node) cannot re-encrypt the stored data with cluster.secret: \(error.message)",
                zh: "节点 \(node) 无法用 cluster.secret 重新加密数据：\(error.message)"
            ),
            consequence: Localized(
                en: "keep cluster.secondary-secret until this is fixed",
                zh: "恢复之前请保留 cluster.secondary-secret"
            ),
            cause: error.message
        )
    }

    package static func rotationUnfinished(on node: NodeName, because error: StoreError) -> Message {
        Message(
            code: "reencryption-failing",
            severity: .warning,
            summary: Localized(
                en: "node \(node) cannot re-encrypt node.state with its new secret: \(error.diskMessage)",
                zh: "节点 \(node) 无法用新密钥重新加密 node.state：\(error.diskMessage)"
            ),
            consequence: Localized(
                en: "leave the file secondary-secret in place; the node keeps trying, and deletes it when it is done",
                zh: "请勿改动 secondary-secret 文件；节点会持续重试，完成后自动删除它"
            ),
            cause: error.diskMessage
        )
    }

    package static let secretRotated = Message(
        code: "secret-rotated",
        severity: .info,
        summary: Localized(
            en: "re-encrypted node.state with a new secret, and deleted secondary-secret",
            zh: "已用新密钥重新加密 node.state，并删除了 secondary-secret"
        )
    )
}

extension SecondarySecretStatus {
    /// The verdict, as one sentence without a full stop.
    package var summary: Localized {
        guard needs.isEmpty else {
            return Localized(
                en: "the cluster.secondary-secret of node \(node) is still needed",
                zh: "节点 \(node) 的 cluster.secondary-secret 还不能移除"
            )
        }
        return Localized(en: "nothing needs cluster.secondary-secret", zh: "已没有任何内容依赖 cluster.secondary-secret")
    }

    /// The next step, or nil if the `needs` say what to do.
    package var advice: Localized? {
        guard lacking.isEmpty else {
            return Localized(
                en: "if it is the new secret, do not swap until these nodes have it too: \(list: lacking)",
                zh: "如果它是新密钥，请先添加到节点 \(list: lacking)，然后才能对调"
            )
        }
        guard needs.isEmpty else { return nil }
        return Localized(
            en: "every node has it. If it is the new secret, swap the two. If it is the old one, remove it",
            zh: "所有节点都已配置该密钥。如果它是新密钥，现在可以对调；如果是旧密钥，现在可以移除"
        )
    }
}

extension SecondarySecretStatus.Need {
    /// The name in `/status`.
    package var code: String {
        switch self {
        case .unknown: "unknown"
        case .writers: "writers"
        case .absentMembers: "absent-members"
        case .data: "data"
        case .passes: "passes"
        }
    }

    package var summary: Localized {
        switch self {
        case .unknown:
            Localized(
                en: "the other nodes and the data cannot be checked while this node is out of sync with Redis",
                zh: "本节点未能与 Redis 同步，无法确认其他节点和数据的状态"
            )
        case .writers(let nodes):
            Localized(
                en: "these nodes write with it, so finish the swap: \(list: nodes)",
                zh: "节点 \(list: nodes) 正在用它写入，请在所有节点上完成对调"
            )
        case .absentMembers(let nodes):
            Localized(
                en: "these members are absent, so start them or run `wxkeeper node remove`: \(list: nodes)",
                zh: "节点 \(list: nodes) 不在线，请启动，或用 `wxkeeper node remove` 移除"
            )
        case .data(let nodes):
            Localized(
                en: "these nodes have not finished re-encrypting the stored data: \(list: nodes)",
                zh: "节点 \(list: nodes) 的数据还没有重新加密完"
            )
        case .passes(let timeLeft):
            Localized(
                en: "passes signed with it may be in use for another \(timeLeft)",
                zh: "用它签发的通行证最迟 \(timeLeft)后全部过期"
            )
        }
    }
}
