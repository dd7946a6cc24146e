import CurlClient
import Localization
import WeChatSimulator

extension Drill {
    /// The drills in which nodes keep running, but cannot do all of their work.
    static let impairments: [Drill] = [
        wechatDropped, wechatRefused, cutLeaderFromWeChat, addressRejected, staleToken, staleKeys, diskFails,
        subscriberRefused, cutFollowers, addressWithoutRedis, allSlow, allLoseRedis, allLoseWeChat, flappingLink,
        stopHealthyNode, killHealthyNode,
    ]

    /// Long enough to see whether failures go on after the promised time.
    private static let faultDuration = FaultPeriod.recoveryTime + .seconds(6)

    // MARK: One node is degraded

    private static let wechatDropped = Drill(
        name: "wechat-dropped",
        summary: Localized(en: "A follower's traffic to WeChat is dropped.", zh: "一个 follower 发往微信的数据被丢弃。"),
        balancers: Balancer.withHealthChecks,
        relays: [.wechat],
        fault: impairFollower(with: .wechat(.dropped))
    )

    private static let wechatRefused = Drill(
        name: "wechat-refused",
        summary: Localized(en: "A follower's connections to WeChat are refused.", zh: "一个 follower 连接微信被拒绝。"),
        balancers: Balancer.withHealthChecks,
        relays: [.wechat],
        fault: impairFollower(with: .wechat(.refused))
    )

    private static let addressRejected = Drill(
        name: "address-rejected",
        summary: Localized(en: "A follower's address is not on the allow-list.", zh: "一个 follower 的 IP 不在白名单里。"),
        balancers: Balancer.withHealthChecks,
        relays: [.wechat],
        fault: impairFollower(with: .address)
    )

    private static func impairFollower(with impairment: Impairment) -> Fault {
        { cluster, recorder in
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
        relays: [.wechat]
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
        relays: [.redis]
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        let token = try await cluster.token(of: targetApp)
        try await recorder.impair([leader], with: .redis(.dropped)) {
            let successor = try await cluster.leader(after: leader)
            recorder.note(tokenIsRevoked)
            cluster.wechat.revoke(targetApp)
            // The old leader gets no report, so it has no reason to doubt its token.
            try await successor.http.report(token, of: targetApp)
            try await eventually("the token is replaced") { cluster.wechat.token(of: targetApp) != token }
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
        relays: [.redis]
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

    private static let subscriberRefused = Drill(
        name: "subscriber-refused",
        summary: Localized(en: "Only the leader cannot connect to a subscriber.", zh: "只有 leader 连不上订阅方。"),
        balancers: Balancer.withHealthChecks
    ) { cluster, recorder in
        try await SimulatedSubscriber.run(keys: SimulatedKeys(receiver: stableApp)) { subscriber in
            let leader = try await cluster.leader()
            // All nodes connect from the same address, so the leader needs a URL of its own to be refused.
            let closedURL = "http://127.0.0.1:\(try cluster.sandbox.port())"
            for node in cluster.nodes {
                try await node.addSubscriber(at: node === leader ? closedURL : subscriber.url, keys: subscriber.keys)
            }
            recorder.note(Localized(en: "WeChat begins to push", zh: "微信开始推送"))
            await recorder.run(.delivery(to: subscriber, through: cluster.publicFront), for: faultDuration)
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
        relays: [.redis, .peers],
        overlap: .seconds(20)
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(2)))
        async let _ = leader.http.forceRefresh(targetApp) { cluster.wechat.hasTriggeredFault }
        try await eventually("the call arrives") { cluster.wechat.hasTriggeredFault }
        // The followers learn of the call, but not of its result.
        try await Task.sleep(for: .seconds(1))

        try leader.relay(.peers).cut()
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
        relays: [.redis, .wechat]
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

    private static let allSlow = Drill(
        name: "all-slow",
        summary: Localized(
            en: "All nodes keep stalling for long enough to fail their health checks.",
            zh: "所有节点反复卡顿，导致健康检查超时。"
        ),
        balancers: [.haproxy]
    ) { cluster, recorder in
        recorder.beginFault(of: "all nodes", excusing: .nothing)
        for _ in 1...5 {
            recorder.note(Localized(en: "all nodes freeze for 3 s", zh: "所有节点冻结 3 秒"))
            cluster.signalNodes(.suspend)
            try await Task.sleep(for: .seconds(3))
            cluster.signalNodes(.resume)
            try await Task.sleep(for: .seconds(2))
        }
    }

    // MARK: Avoiding degraded nodes costs no read

    private static let allLoseRedis = Drill(
        name: "all-lose-redis",
        summary: Localized(en: "All nodes lose Redis twice, and must stay ready.", zh: "所有节点两次连不上 Redis，应始终保持就绪。"),
        balancers: Balancer.withHealthChecks,
        relays: [.redis],
        fault: impairAllNodes(with: [.redis(.refused), .redis(.dropped)], excusing: .nothing)
    )

    private static let allLoseWeChat = Drill(
        name: "all-lose-wechat",
        summary: Localized(en: "All nodes lose WeChat twice, and must stay ready.", zh: "所有节点两次连不上微信，应始终保持就绪。"),
        balancers: Balancer.withHealthChecks,
        relays: [.wechat],
        fault: impairAllNodes(with: [.wechat(.refused), .wechat(.dropped)], excusing: .everything)
    )

    private static func impairAllNodes(with impairments: [Impairment], excusing excuse: FaultPeriod.Excuse) -> Fault {
        { cluster, recorder in
            for impairment in impairments {
                recorder.beginFault(of: "all nodes", excusing: excuse)
                try await recorder.impair(cluster.nodes, with: impairment) {
                    try await cluster.requireAllReady(for: FaultPeriod.recoveryTime)
                }
                recorder.endFault(of: "all nodes")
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
        relays: [.redis, .wechat]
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
        relays: [.redis],
        fault: endOnlyHealthyNode(with: .terminate)
    )

    private static let killHealthyNode = Drill(
        name: "kill-healthy-node",
        summary: Localized(
            en: "Both followers lose Redis, and then the only healthy node is killed.",
            zh: "两个 follower 都连不上 Redis，随后杀掉唯一正常的节点。"
        ),
        balancers: [.haproxy],
        relays: [.redis],
        fault: endOnlyHealthyNode(with: .kill)
    )

    private static func endOnlyHealthyNode(with signal: ChildProcess.Signal) -> Fault {
        { cluster, recorder in
            let leader = try await cluster.leader()
            try await recorder.impair(cluster.followers(), with: .redis(.dropped)) {
                try await cluster.requireAllReady(for: .seconds(12))
                recorder.note(Localized(en: "leader \(leader.name) goes down", zh: "leader \(leader.name) 下线"))
                if signal == .kill {
                    // Until HAProxy notices, a read can spend all its retries on the first tier's only node.
                    recorder.excuseReads(for: .seconds(2))
                }
                leader.send(signal)
                try await leader.process?.ended()
                try await Task.sleep(for: .seconds(5))
            }
        }
    }
}

private let tokenIsRevoked = Localized(en: "WeChat revokes a token", zh: "微信作废一个 token")

extension LabNode {
    /// Gives the app that `keys` belong to one subscriber, in this node's file only.
    fileprivate func addSubscriber(at url: String, keys: SimulatedKeys) async throws {
        let app = "appid: \(keys.receiver),"
        let callback = "callback: { \(keys.yaml), subscribers: [{ id: crm, url: '\(url)' }] },"
        try configure(replacing: app, with: "\(app) \(callback)")
        try await ProcessResult(running: "wxkeeper", ["reload", "--config", file]).checked()
    }
}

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
