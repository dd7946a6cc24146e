package import Basics
package import KeeperCore
package import Localization

/// The output of `wxkeeper check`.
package enum CheckPhrase {
    // MARK: The summary

    package static let valid = Localized(en: "The configuration is valid.", zh: "配置格式正确。")

    package static func runAsService(user: String) -> Localized {
        Localized(
            en: "root can read every file; to check the service's permissions too, run this with sudo -u \(user)",
            zh: "root 能读取所有文件，查不出权限问题；请改用 sudo -u \(user) 执行本命令"
        )
    }
    package static let cluster = Localized(en: "cluster", zh: "集群")
    package static let node = Localized(en: "node", zh: "节点")
    package static let apps = Localized(en: "apps", zh: "应用")
    package static let clients = Localized(en: "clients", zh: "客户端")
    package static let alarms = Localized(en: "alarms", zh: "告警")
    package static let alarmsOff = Localized(en: "off", zh: "未配置")

    package static func noCluster(stateDirectory: String) -> Localized {
        Localized(
            en: "none; tokens are kept in \(verbatim: stateDirectory)",
            zh: "无，token 保存在 \(verbatim: stateDirectory)"
        )
    }

    package static let noLocalCopy = Localized(
        en: "this node has not stored the cluster's run-time apps and clients yet; use --live to read them from Redis",
        zh: "本节点还没有保存集群在线添加的应用和客户端；加上 --live 可以从 Redis 读取"
    )

    package static func alreadyRunning(_ node: NodeName, on address: HostPort) -> Localized {
        Localized(
            en: """
                node \(node) is already running on \(address.description); \
                if it uses a different configuration, stop it first
                """,
            zh: "节点 \(node) 已在 \(address.description) 上运行；如果它用的不是这份配置，请先停掉"
        )
    }

    // MARK: --live

    package static func advertisesNonLocalHost(_ host: String) -> Localized {
        Localized(
            en: "node.advertise: \(host) is not an address of this machine; correct it unless you use port forwarding",
            zh: "node.advertise：\(host) 不是本机地址；如果没有做端口映射，请更正"
        )
    }

    package static func otherSecret(cluster: String) -> Localized {
        let conflict = CommandPhrase.clusterHasOtherSecret(name: cluster)
        return Localized(
            en: "\(conflict) Copy cluster.secret from one of its nodes, or change cluster.name.",
            zh: "\(conflict)请从该集群的节点复制 cluster.secret，或修改 cluster.name。"
        )
    }

    static let checkFirewallAndScheme = Localized(
        en: "check the firewall, and whether the port expects rediss:// (TLS) or redis://",
        zh: "请检查防火墙，并确认该端口应该用 rediss://（TLS）还是 redis://"
    )

    package static func redisWorks(address: String, version: String?) -> Localized {
        Localized(
            en: "\(address)\(optional: version, prefix: " (", suffix: ")") accepts writes and runs the scripts",
            zh: "\(address)\(optional: version, prefix: " (", suffix: ")") 可以写入，脚本运行正常"
        )
    }

    package static let secretAccepted = Localized(
        en: "WeChat accepts the secret from this machine",
        zh: "AppSecret 正确，本机可以获取 token"
    )

    package static let secretUnverifiable = Localized(
        en: "WeChat is reachable, but the secret was not verified because the account cannot use stable_token",
        zh: "可以连接微信，但该账号没有 stable_token 的权限，AppSecret 未经验证"
    )

    package static let needsNoToken = Localized(en: "needs no token (api: none)", zh: "不需要 token（api: none）")

    package static func appsNotChecked(count: Int) -> Localized {
        Localized(en: "apps not checked: \(count)", zh: "还有 \(count) 个应用未检查")
    }
}
