import Alarms
import Basics
package import KeeperCore
package import Localization

/// Log messages for startup, reload and shutdown.
extension Message {
    // MARK: Starting

    package static func listening(address: String) -> Message {
        Message(
            code: "listening",
            severity: .info,
            summary: Localized(en: "listening on \(address)", zh: "正在监听 \(address)")
        )
    }

    package static let dumpsAllowed = Message(
        code: "dumps-allowed",
        severity: .warning,
        summary: Localized(
            en: "cannot disable core dumps, so a crash may write secrets to disk",
            zh: "无法禁用 core dump，进程崩溃时密钥可能被写入磁盘"
        )
    )

    package static func fewDescriptors(count: Int, connections: Int, calls: Int) -> Message {
        Message(
            code: "few-descriptors",
            severity: .warning,
            summary: Localized(
                en: """
                    the open file limit is \(count), which allows only \(connections) connections and \(calls) gateway \
                    calls
                    """,
                zh: "最多只能打开 \(count) 个文件，因此连接数上限降为 \(connections)，网关并发上限降为 \(calls)"
            ),
            advice: Localized(en: "raise `ulimit -n` to 65536", zh: "请把 `ulimit -n` 调到 65536")
        )
    }

    package static let noReloadSocket = Message(
        code: "no-reload-socket",
        severity: .warning,
        summary: Localized(
            en: "cannot create reload.sock in node.state, so `wxkeeper reload` will not find this node",
            zh: "无法在 node.state 下创建 reload.sock，`wxkeeper reload` 将找不到本节点"
        ),
        advice: Localized(
            en: "use a writable directory with a path of at most 95 bytes, or reload with SIGHUP",
            zh: "请换一个可写且路径不超过 95 字节的目录，或改用 SIGHUP 重新加载"
        )
    )

    static func defaultKeyUnused(_ holder: DefaultKey.Holder, path: String) -> Message {
        let settings =
            switch holder {
            case .programs: "id: default, key: { file: … }, apps: [APPID], can: [read, refresh, login]"
            case .admin: "id: admin, key: { file: … }, can: [admin]"
            }
        return Message(
            code: "default-key-unused",
            severity: .warning,
            summary: Localized(
                en: "the key in \(path) no longer works with this configuration",
                zh: "使用这份配置后，\(path) 中的密钥不再生效"
            ),
            advice: Localized(
                en: "if you replaced it on purpose, delete the key file; otherwise list it under clients (\(settings))",
                zh: "如果已主动更换该密钥，请删除这个密钥文件；否则请把它加入 clients（\(settings)）"
            )
        )
    }

    package static func noApps(stateDirectory: String) -> Message {
        Message(
            code: "no-apps",
            severity: .warning,
            summary: Localized(
                en: "there are no apps, either in the configuration or in \(verbatim: stateDirectory)",
                zh: "配置文件和 \(verbatim: stateDirectory) 里都没有应用"
            ),
            advice: Localized(
                en: """
                    add one with `wxkeeper app add`. If node.state has changed, move the old directory there. In a new \
                    cluster, start the first node, which has the app from `wxkeeper init`
                    """,
                zh: """
                    请用 `wxkeeper app add` 添加。如果改过 node.state，请把原目录移过来；\
                    新建的集群请先启动第一个节点，`wxkeeper init` 添加的应用保存在那里
                    """
            )
        )
    }

    package static func subscriberOutsideNetworks(_ subscriber: String) -> Message {
        Message(
            code: "subscriber-outside-networks",
            severity: .warning,
            summary: Localized(
                en: "subscriber \(subscriber) gets no events, because its URL is outside node.subscriber-networks",
                zh: "订阅方 \(subscriber) 收不到事件：它的 URL 不在 node.subscriber-networks 范围内"
            ),
            advice: Localized(
                en: "add its address to that list (\(Localized.keepPrivateRanges)), or remove the subscriber",
                zh: "请加上它的地址（\(Localized.keepPrivateRanges)），或删除该订阅方"
            )
        )
    }

    static func cannotPublishInCluster(_ app: AppID) -> Message {
        Message(
            code: "publish-unsupported",
            severity: .warning,
            summary: Localized(
                en: "app \(app) uses publish, which is not supported with Redis Cluster",
                zh: "应用 \(app) 配置了 publish，但 Redis Cluster 不支持该配置项"
            ),
            advice: Localized(
                en: "point its programs at wxkeeper, then run `wxkeeper app set \(app) --set 'publish=[]'`",
                zh: "请让业务程序直接从 wxkeeper 获取 token，再执行 `wxkeeper app set \(app) --set 'publish=[]'`"
            )
        )
    }

    static let clusterSecretIsKey = Message(
        code: "cluster-secret-is-key",
        severity: .warning,
        summary: Localized(
            en: "a client uses the cluster secret as its key, so it could act as a node",
            zh: "有客户端的密钥与集群密钥相同，该客户端可以冒充节点"
        ),
        advice: Localized(en: "rotate cluster.secret to a new random value", zh: "请重新生成并更换 cluster.secret")
    )

    package static func subscriberCannotPull(_ subscriber: String, client: String, exists: Bool) -> Message {
        let reason =
            if exists {
                Localized(en: "may not listen to that app", zh: "无权拉取该应用的事件")
            } else {
                Localized(en: "does not exist", zh: "不存在")
            }
        return Message(
            code: "subscriber-cannot-pull",
            severity: .warning,
            summary: Localized(
                en: "subscriber \(subscriber) cannot pull its events, because client \(client) \(reason)",
                zh: "订阅方 \(subscriber) 收不到事件：客户端 \(client) \(reason)"
            ),
            advice: Localized(
                en: "use a client that has the app and the listen permission, or remove the subscriber",
                zh: "请使用有 listen 权限且能访问该应用的客户端，或删除该订阅方"
            )
        )
    }

    // MARK: Reloading

    package static func reloaded(apps: Int, clients: Int) -> Message {
        Message(
            code: "reloaded",
            severity: .info,
            summary: Localized(
                en: "reloaded the configuration; apps: \(apps), clients: \(clients)",
                zh: "已重新加载配置：\(apps) 个应用，\(clients) 个客户端"
            )
        )
    }

    package static func needsRestart(sections: String) -> Message {
        Message(
            code: "needs-restart",
            severity: .warning,
            summary: Localized(
                en: "the changes to \(sections) have not taken effect yet",
                zh: "\(sections) 的修改尚未生效"
            ),
            advice: Localized(en: "restart the node", zh: "请重启节点")
        )
    }

    /// Reports a failed reload.
    ///
    /// Pass `node` when raising an alarm, because other nodes display it too. Omit it when logging.
    package static func reloadFailed(on node: NodeName? = nil, cause: Message) -> Message {
        Message(
            code: AlarmKind.reloadFailed.name,
            severity: .critical,
            summary: Localized(
                en: "reload failed\(optional: node, prefix: " on node "), keeping the previous configuration: \(cause)",
                zh: "\(optional: node, prefix: "节点 ", suffix: " ")重新加载失败，继续使用原配置：\(cause)"
            ),
            cause: cause
        )
    }

    /// A log message for a configuration error found during a reload.
    ///
    /// `error` is not truncated, because the advice comes at the end.
    package static func reloadFailed(error: String) -> Message {
        let cause = Message(
            code: "reload-invalid",
            severity: .info,
            summary: Localized(verbatim: error.withoutControls())
        )
        return reloadFailed(cause: cause)
    }

    package static func certificatesRenewed(role: CertificateRole) -> Message {
        Message(
            code: "certificate-renewed",
            severity: .info,
            summary: Localized(
                en: "reloaded the files in \(role); new connections will use them",
                zh: "\(role) 的文件已更新，新连接将使用新证书"
            )
        )
    }

    // MARK: Stopping

    package static let shutdownStuck = Message(
        code: "shutdown-stuck",
        severity: .critical,
        summary: Localized(en: "the shutdown is stuck; exiting in one second", zh: "停止过程卡住，1 秒后强制退出")
    )
}
