package import Localization

/// The stores' log messages.
extension Message {
    package static func stateDamaged(path: String) -> Message {
        Message(
            code: "state-damaged",
            severity: .warning,
            summary: Localized(
                en: """
                    starting without tokens because the state file in \(path) is corrupt or was encrypted with a \
                    different secret
                    """,
                zh: "\(path) 中的状态文件已损坏或密钥不匹配，将重新获取 token"
            )
        )
    }

    static func stateNotClosed(path: String) -> Message {
        Message(
            code: "state-not-closed",
            severity: .warning,
            summary: Localized(
                en: "stopping without the last writes to \(verbatim: path), because its disk is not responding",
                zh: "\(verbatim: path) 所在的磁盘没有响应，节点不再等待最后的写入，直接退出"
            ),
            advice: Localized(en: "check that disk", zh: "请检查该磁盘"),
            consequence: Localized(
                en: "the next start replaces any token that was not saved",
                zh: "没来得及保存的 token 会在下次启动时重新获取"
            )
        )
    }

    package static func redisConnected(address: String) -> Message {
        Message(
            code: "redis-connected",
            severity: .info,
            summary: Localized(en: "connected to Redis at \(address)", zh: "已连接 Redis \(address)")
        )
    }

    package static func redisEvicts(policy: String) -> Message {
        Message(
            code: "redis-evicts",
            severity: .warning,
            summary: Localized(
                en: "Redis may evict wxkeeper's keys under maxmemory-policy \(policy)",
                zh: "Redis 的淘汰策略是 \(policy)，token 可能被淘汰"
            ),
            advice: Localized(en: "set maxmemory-policy noeviction", zh: "请把 maxmemory-policy 设为 noeviction")
        )
    }

    package static func redisNeedsReplicas(found count: Int) -> Message {
        Message(
            code: "redis-few-replicas",
            severity: .warning,
            summary: Localized(
                en: "classic tokens and forced refreshes need two replicas, but the Redis master has \(count)",
                zh: "普通版 token 和强制刷新需要两个 Redis 从节点，当前主节点有 \(count) 个"
            ),
            advice: Localized(
                en: "add replicas, so that one is left to confirm a rotation after a failover",
                zh: "请增加从节点，保证主从切换后仍有从节点可以确认写入"
            )
        )
    }

    package static let redisBudgetSuspended = Message(
        code: "redis-budget-suspended",
        severity: .warning,
        summary: Localized(
            en: """
                Redis is out of memory. To make room for tokens, this node is deleting the call log and the event \
                queues from Redis and will not write to them for ten minutes
                """,
            zh: "Redis 内存已满。为保证 token 可用，本节点将删除 Redis 中的调用记录和事件队列，并暂停写入 10 分钟"
        ),
        advice: Localized(
            en: "raise maxmemory or lower cluster.redis-budget. If INFO is disabled, restart the nodes afterwards",
            zh: "请调大 maxmemory 或调小 cluster.redis-budget；如果禁用了 INFO，调整后还需要重启节点"
        )
    )

    package static let redisWithoutInfo = Message(
        code: "redis-no-info",
        severity: .warning,
        summary: Localized(
            en: """
                cannot identify the Redis instance, so renewals pause after a reconnect and a failover behind a proxy \
                may go undetected
                """,
            zh: "无法识别 Redis 实例，重连后会暂停刷新几秒，也可能发现不了代理后面的主从切换"
        ),
        advice: Localized(en: "allow INFO", zh: "请开放 INFO 命令")
    )

    static let redisClusterAtFixedAddress = Message(
        code: "redis-cluster-scheme",
        severity: .warning,
        summary: Localized(
            en: "this server is part of a Redis Cluster, and nodes will not follow a failover or resharding",
            zh: "连接的是 Redis Cluster，主从切换或迁移槽之后，节点不会自动连接新的主节点"
        ),
        advice: Localized(
            en: "use redis+cluster:// (rediss+cluster:// for TLS) in cluster.redis",
            zh: "建议把 cluster.redis 改为 redis+cluster://（TLS 用 rediss+cluster://）"
        )
    )

    package static let redisWithoutSubscribe = Message(
        code: "redis-no-subscribe",
        severity: .warning,
        summary: Localized(
            en: "Redis does not allow SUBSCRIBE, so new tokens take up to 0.4 s to reach this node",
            zh: "Redis 禁用了 SUBSCRIBE，新 token 同步到本节点最多延迟 0.4 秒"
        ),
        advice: Localized(en: "allow PUBLISH and SUBSCRIBE", zh: "请开放 PUBLISH 和 SUBSCRIBE 命令")
    )
}
