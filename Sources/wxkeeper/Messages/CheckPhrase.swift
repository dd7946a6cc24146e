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

    static func timedOut(stateDirectory: String, after timeout: Duration) -> Localized {
        Localized(
            en: """
                node.state: the check has not finished after \(timeout), so the disk that holds \
                \(verbatim: stateDirectory) may be hanging; look at that disk and the kernel's log (`dmesg`)
                """,
            zh: """
                node.state：检查超过 \(timeout)仍未完成，\(verbatim: stateDirectory) 所在的磁盘可能卡住了。\
                请检查该磁盘和内核日志（`dmesg`）
                """
        )
    }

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
        en: "check the firewall, the latency, and whether the port expects rediss:// (TLS) or redis://",
        zh: "请检查防火墙和网络延迟，并确认该端口应该用 rediss://（TLS）还是 redis://"
    )

    package static func redisWorks(address: String, version: String?, roundTrip: Duration) -> Localized {
        let server = version.map { "\(address) (\($0))" } ?? address
        return Localized(
            en: "\(server) accepts writes and runs the scripts; round trip \(inMilliseconds(roundTrip))",
            zh: "\(server) 可以写入，脚本运行正常，往返延迟 \(inMilliseconds(roundTrip))"
        )
    }

    static func redisSlow(_ roundTrip: Duration) -> Localized {
        Localized(
            en: "the round trip to Redis is \(inMilliseconds(roundTrip))",
            zh: "到 Redis 的往返延迟为 \(inMilliseconds(roundTrip))"
        )
    }

    static func redisTooSlow(_ roundTrip: Duration, limit: Duration) -> Localized {
        Localized(
            en: "\(redisSlow(roundTrip)), but nodes time out unless it is below \(inMilliseconds(limit))",
            zh: "\(redisSlow(roundTrip))，超过了 \(inMilliseconds(limit)) 的上限，节点会超时"
        )
    }

    static func shortenRoundTrip(to limit: Duration) -> Localized {
        Localized(
            en: "aim for under \(inMilliseconds(limit)): check the network, or move this node closer to Redis",
            zh: "建议低于 \(inMilliseconds(limit))，请检查网络，或把本节点和 Redis 部署在同一地域"
        )
    }

    private static func inMilliseconds(_ duration: Duration) -> String { "\(max(duration.milliseconds, 1)) ms" }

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
