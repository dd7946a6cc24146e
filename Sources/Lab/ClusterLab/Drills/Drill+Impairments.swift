import CurlClient
import Localization
import WeChatSimulator

extension Drill {
    /// The drills in which nodes keep running without Redis, WeChat or their disk.
    static let impairments: [Drill] = [
        wechatDropped, wechatRefused, cutLeaderFromWeChat, addressRejected, staleToken, staleKeys, diskFails,
        cutFollowers, addressWithoutRedis, allLoseRedis, allLoseWeChat, flappingLink, stopHealthyNode,
    ]

    /// Long enough to see whether failures go on after the promised time.
    private static let faultDuration = FaultPeriod.recoveryTime + .seconds(6)

    // MARK: One node is degraded

    private static let wechatDropped = impairingFollower(
        with: .wechat(.dropped),
        name: "wechat-dropped",
        summary: Localized(en: "A follower's traffic to WeChat is dropped.", zh: "一个 follower 发往微信的数据被丢弃。")
    )

    private static let wechatRefused = impairingFollower(
        with: .wechat(.refused),
        name: "wechat-refused",
        summary: Localized(en: "A follower's connections to WeChat are refused.", zh: "一个 follower 连接微信被拒绝。")
    )

    private static let addressRejected = impairingFollower(
        with: .address,
        name: "address-rejected",
        summary: Localized(en: "A follower's address is not on the allow-list.", zh: "一个 follower 的 IP 不在白名单里。")
    )

    private static func impairingFollower(with impairment: Impairment, name: String, summary: Localized) -> Drill {
        Drill(
            name: name,
            summary: summary,
            balancers: Balancer.withHealthChecks,
            hasRelays: true
        ) { cluster, recorder in
            try await recorder.impair([cluster.followers()[0]], with: impairment) {
                try await Task.sleep(for: faultDuration)
            }
        }
    }

    private static let cutLeaderFromWeChat = Drill(
        name: "cut-leader-from-wechat",
        summary: Localized(en: "Only the leader is cut off from WeChat.", zh: "只有 leader 连不上微信。"),
        maxTakeover: FaultPeriod.recoveryTime,
        balancers: Balancer.withHealthChecks,
        hasRelays: true
    ) { cluster, recorder in
        let impairment = Impairment.wechat(.dropped)
        try await recorder.failLeader(impairment.summary) { leader in
            try cluster.impair(leader, with: impairment)
            try await Task.sleep(for: faultDuration)
        }
    }

    private static let staleToken = Drill(
        name: "stale-token",
        summary: Localized(
            en: "The leader loses Redis, and then a classic token is revoked.",
            zh: "leader 连不上 Redis，随后普通版 token 失效。"
        ),
        maxDeadTime: FaultPeriod.recoveryTime,
        rotations: 1,
        balancers: Balancer.withHealthChecks,
        hasRelays: true
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        let token = try await cluster.token(of: targetApp)
        try await recorder.impair([leader], with: .redis(.dropped)) {
            let successor = try await cluster.leader(after: leader)
            recorder.note(tokenIsRevoked)
            cluster.wechat.revoke(targetApp)
            // The old leader gets no report, so it has no reason to doubt its token.
            try await eventually("the token is replaced", every: .milliseconds(500)) {
                try await successor.http.report(token, of: targetApp)
                return cluster.wechat.token(of: targetApp) != token
            }
            await recorder.run(.dropInRead(of: targetApp, in: cluster), for: faultDuration)
        }
    }

    private static let staleKeys = Drill(
        name: "stale-keys",
        summary: Localized(
            en: "A follower loses Redis, and then a client's key is replaced.",
            zh: "一个 follower 连不上 Redis，随后更换客户端密钥。"
        ),
        balancers: Balancer.withHealthChecks,
        hasRelays: true
    ) { cluster, recorder in
        let admin = try await cluster.leader().http.using(key: cluster.plan.adminKey)
        let added = try await admin.send("PUT", "/admin/clients/shop", json: #"{"apps":"all","can":["read"]}"#)

        try await recorder.impair([cluster.followers()[0]], with: .redis(.refused)) {
            let rotated = try await admin.post("/admin/clients/shop/rotate", ["grace": "0s"])
            guard let old = added["key"], let new = rotated["key"] else {
                throw LabError("adding and rotating a key returned HTTP \(added.status) and \(rotated.status)")
            }
            recorder.note(Localized(en: "the key is replaced", zh: "密钥已更换"))
            await recorder.run(.keys(old: old, new: new, reading: stableApp), for: faultDuration)
        }
    }

    private static let diskFails = Drill(
        name: "disk-fails",
        summary: Localized(
            en: "A follower cannot write to its disk while WeChat is pushing.",
            zh: "微信持续推送，一个 follower 的磁盘无法写入。"
        ),
        rotations: 1,
        balancers: Balancer.withHealthChecks
    ) { cluster, recorder in
        try await CallbackLoad.with(cluster) { load in
            try await recorder.impair([cluster.followers()[0]], with: .disk) {
                await recorder.run(.pushes(to: load), for: faultDuration)
            }
            try await load.waitForAllEvents()
        }
    }

    // MARK: Several nodes are degraded

    private static let cutFollowers = Drill(
        name: "cut-followers",
        summary: Localized(
            en: "Both followers lose Redis and the leader while it replaces a classic token.",
            zh: "leader 刷新普通版 token 期间，两个 follower 与 Redis、leader 断开。"
        ),
        rotations: 1,
        balancers: [.haproxy],
        hasRelays: true,
        overlap: .seconds(20)
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(2)))
        async let _ = leader.http.forceRefresh(targetApp) { cluster.wechat.hasTriggeredFault }
        try await eventually("the call arrives") { cluster.wechat.hasTriggeredFault }
        // The followers learn of the call, but not of its result.
        try await Task.sleep(for: .seconds(1))

        leader.relays[.peers]?.cut()
        try await recorder.impair(cluster.followers(), with: .redis(.dropped)) {
            await recorder.run(.dropInRead(of: targetApp, in: cluster), for: cluster.plan.overlap + faultDuration)
        }
    }

    private static let addressWithoutRedis = Drill(
        name: "address-without-redis",
        summary: Localized(
            en: "Redis is down, the last leader is not on the allow-list, and a stable token is revoked.",
            zh: "Redis 故障期间，原 leader 的 IP 不在白名单里，稳定版 token 又失效了。"
        ),
        maxDeadTime: FaultPeriod.recoveryTime,
        rotations: 1,
        balancers: [.haproxy],
        hasRelays: true
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        let token = try await cluster.token(of: stableApp)
        try await recorder.impair(cluster.nodes, with: .redis(.refused)) {
            try await cluster.waitUntilLeaderless()
            try await recorder.impair([leader], with: .address) {
                recorder.note(tokenIsRevoked)
                cluster.wechat.revoke(stableApp)
                await recorder.run(.report(token, of: stableApp, in: cluster), for: faultDuration)
            }
        }
    }

    // MARK: Avoiding degraded nodes costs no read

    private static let allLoseRedis = impairingAllNodes(
        with: [.redis(.refused), .redis(.dropped)],
        excusing: .nothing,
        name: "all-lose-redis",
        summary: Localized(en: "All nodes lose Redis twice, and must stay ready.", zh: "所有节点两次连不上 Redis，应始终保持就绪。")
    )

    private static let allLoseWeChat = impairingAllNodes(
        with: [.wechat(.refused), .wechat(.dropped)],
        excusing: .everything,
        name: "all-lose-wechat",
        summary: Localized(en: "All nodes lose WeChat twice, and must stay ready.", zh: "所有节点两次连不上微信，应始终保持就绪。")
    )

    private static func impairingAllNodes(
        with impairments: [Impairment],
        excusing excuse: FaultPeriod.Excuse,
        name: String,
        summary: Localized
    ) -> Drill {
        Drill(
            name: name,
            summary: summary,
            balancers: Balancer.withHealthChecks,
            hasRelays: true
        ) { cluster, recorder in
            for impairment in impairments {
                recorder.beginFault(of: name, excusing: excuse)
                try await recorder.impair(cluster.nodes, with: impairment) {
                    try await cluster.requireAllReady(for: FaultPeriod.recoveryTime)
                }
                recorder.endFault(of: name)
                try await cluster.requireAllReady(for: .seconds(12))
            }
        }
    }

    private static let flappingLink = Drill(
        name: "flapping-link",
        summary: Localized(
            en: "One node's link to Redis, and then to WeChat, fails and returns every few seconds.",
            zh: "一个节点到 Redis、微信的网络先后出现抖动，每隔几秒断开一次。"
        ),
        balancers: Balancer.withHealthChecks,
        hasRelays: true
    ) { cluster, recorder in
        let node = try await cluster.leader()
        recorder.beginFault(of: node.name, excusing: .everything)
        for impairment in [Impairment.redis(.dropped), .wechat(.refused)] {
            // Some outages end before the node leaves the balancer, and some just after.
            for seconds in [2, 4, 9, 3] {
                try await recorder.impair([node], with: impairment) { try await Task.sleep(for: .seconds(seconds)) }
                try await Task.sleep(for: .seconds(4))
            }
        }
        recorder.endFault(of: node.name)
    }

    private static let stopHealthyNode = Drill(
        name: "stop-healthy-node",
        summary: Localized(
            en: "Both followers lose Redis, and then the only healthy node is stopped.",
            zh: "两个 follower 都连不上 Redis，随后停止唯一正常的节点。"
        ),
        balancers: Balancer.withHealthChecks,
        hasRelays: true
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        try await recorder.impair(cluster.followers(), with: .redis(.dropped)) {
            try await cluster.requireAllReady(for: .seconds(12))
            recorder.note(Localized(en: "leader \(leader.name): SIGTERM", zh: "leader \(leader.name)：收到 SIGTERM"))
            try await leader.stop()
            try await Task.sleep(for: .seconds(5))
        }
    }
}

private let tokenIsRevoked = Localized(en: "WeChat revokes a token", zh: "微信作废一个 token")

extension Cluster {
    /// Polls every node's `/readyz`, and throws as soon as one fails.
    fileprivate func requireAllReady(for duration: Duration) async throws {
        let end = ContinuousClock.now + duration
        while .now < end {
            for node in nodes {
                let response = try await node.http.get("/readyz")
                guard response.status == 200 else { throw LabError("node \(node.name) is not ready: \(response.text)") }
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
