import CurlClient
import Localization
import WeChatSimulator

extension Drill {
    /// All drills, in the same order as in docs/internals/laboratory.md.
    package static let all = outages + impairments

    private static let outages: [Drill] = [
        stopLeader, stepDown, killLeader, loseLeader, killLeaderInCall, pauseLeader, cutLeader, redisDown, redisOutage,
        redisEmpty, redisRestore, redisFailover, wechatDown, stampede, rollingRestart, callbacks,
    ]

    // MARK: Leader failures

    /// A lease takes at least 2.65 s to expire, so this limit shows that it was released, even on a busy machine.
    private static let takeoverAfterRelease = Duration.seconds(2)

    private static let stopLeader = Drill(
        name: "stop-leader",
        summary: Localized(en: "The leader gets SIGTERM.", zh: "向 leader 发送 SIGTERM。"),
        maxTakeover: takeoverAfterRelease
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "SIGTERM", zh: "收到 SIGTERM")) { leader in
            try await leader.stop()
        }
    }

    private static let stepDown = Drill(
        name: "step-down",
        summary: Localized(en: "An operator tells the leader to step down.", zh: "手动切换 leader。"),
        maxTakeover: takeoverAfterRelease
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "step-down", zh: "手动切换")) { leader in
            try await leader.http.post("/operate/step-down")
        }
    }

    private static let killLeader = Drill(
        name: "kill-leader",
        summary: Localized(
            en: "The leader is killed and its lease is released, as it would be under systemd.",
            zh: "杀掉 leader，随后像 systemd 那样释放租约。"
        ),
        maxTakeover: takeoverAfterRelease
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "SIGKILL, then release", zh: "被 SIGKILL 杀掉，随后释放租约")) { leader in
            await leader.kill()
            try await leader.release()
        }
    }

    private static let loseLeader = Drill(
        name: "lose-leader",
        summary: Localized(en: "The leader is killed without releasing its lease.", zh: "杀掉 leader，不释放租约。"),
        maxTakeover: .milliseconds(3500)
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "SIGKILL", zh: "被 SIGKILL 杀掉")) { leader in
            await leader.kill()
        }
    }

    private static let killLeaderInCall = Drill(
        name: "kill-leader-in-call",
        summary: Localized(
            en: "The leader is killed while WeChat is processing its call.",
            zh: "微信还在处理 leader 的请求时，杀掉 leader。"
        ),
        maxTakeover: takeoverAfterRelease,
        rotations: 2
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        let issuedBefore = cluster.issuedTokens
        cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(4)))

        // The leader dies before it responds, so send the request in the background and ignore its error.
        async let _ = leader.http.forceRefresh(targetApp) { cluster.wechat.hasTriggeredFault }
        try await eventually("the call arrives") { cluster.wechat.hasTriggeredFault }
        try await recorder.failLeader(
            Localized(en: "SIGKILL during a call, then release", zh: "请求微信途中被 SIGKILL 杀掉，随后释放租约")
        ) { leader in
            await leader.kill()
            try await leader.release()
        }
        try await eventually("the lost token is replaced") { cluster.issuedTokens >= issuedBefore + 2 }
    }

    private static let pauseLeader = Drill(
        name: "pause-leader",
        summary: Localized(
            en: "The leader freezes, then resumes once another node has taken over.",
            zh: "冻结 leader，等其他节点接管后再唤醒。"
        ),
        maxTakeover: .milliseconds(3500)
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "SIGSTOP", zh: "被 SIGSTOP 冻结")) { leader in
            leader.send(.suspend)
        }
        try await Task.sleep(for: .seconds(3))
    }

    private static let cutLeader = Drill(
        name: "cut-leader",
        summary: Localized(
            en: "The leader is cut off from Redis and the other nodes.",
            zh: "切断 leader 与 Redis、其他节点之间的网络。"
        ),
        maxTakeover: .milliseconds(3500),
        relays: [.redis, .peers]
    ) { _, recorder in
        try await recorder.failLeader(Localized(en: "cut off", zh: "网络被切断")) { leader in
            try leader.relay(.redis).cut()
            try leader.relay(.peers).cut()
        }
        try await Task.sleep(for: .seconds(3))
    }

    // MARK: Redis failures

    private static let redisDown = Drill(
        name: "redis-down",
        summary: Localized(en: "Redis is killed and restarts with its data.", zh: "杀掉 Redis，再带着原数据重启。"),
        maxTakeover: .seconds(5)
    ) { cluster, recorder in
        try await cluster.redis.run("SAVE")
        try await cluster.restartRedis(recorder)
    }

    private static let redisOutage = Drill(
        name: "redis-outage",
        summary: Localized(
            en: "While Redis is down, a stable token is revoked and then the last leader is killed.",
            zh: "Redis 故障期间稳定版 token 失效，随后原 leader 也宕机。"
        ),
        maxTakeover: .seconds(5),
        rotations: 2
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        recorder.note(Localized(en: "Redis: SIGKILL", zh: "杀掉 Redis"))
        await cluster.redis.stop()
        try await cluster.waitUntilLeaderless()

        recorder.note(Localized(en: "WeChat revokes the stable token", zh: "微信作废稳定版 token"))
        try await cluster.replaceTokenWithoutRedis(of: stableApp)

        recorder.note(
            Localized(
                en: "last leader \(leader.name): SIGKILL; WeChat revokes the token again",
                zh: "杀掉原 leader \(leader.name)，微信再次作废 token"
            )
        )
        await leader.kill()
        try await cluster.replaceTokenWithoutRedis(of: stableApp)

        try await cluster.redis.start()
        try await recorder.timeTakeover(after: redisIsBack) { try await cluster.leader(after: leader) }
    }

    private static let redisEmpty = Drill(
        name: "redis-empty",
        summary: Localized(en: "Redis is flushed.", zh: "清空 Redis。"),
        maxTakeover: .seconds(5)
    ) { cluster, recorder in
        try await recorder.timeTakeover(after: Localized(verbatim: "FLUSHALL")) {
            try await cluster.redis.run("FLUSHALL")
            try await cluster.waitForHeartbeat(in: cluster.redis)
        }
        for app in cluster.plan.apps {
            try await eventually("the token is back in Redis", every: .milliseconds(200)) {
                try await cluster.redis.run("HEXISTS", cluster.redisKey("tok:\(app.id)"), "token") == "1"
            }
        }
    }

    private static let redisRestore = Drill(
        name: "redis-restore",
        summary: Localized(
            en: "Redis is restored from a backup that contains an invalid token.",
            zh: "用旧备份恢复 Redis，备份里的 token 已经失效。"
        ),
        maxTakeover: .seconds(5),
        rotations: 1
    ) { cluster, recorder in
        try await cluster.redis.run("SAVE")
        recorder.note(Localized(en: "backup taken; WeChat revokes a token", zh: "备份完成，随后微信作废一个 token"))
        try await cluster.replaceToken(of: targetApp)
        try await cluster.restartRedis(recorder)
    }

    private static let redisFailover = Drill(
        name: "redis-failover",
        summary: Localized(
            en: "The Redis master is killed, and Sentinel promotes a replica.",
            zh: "杀掉 Redis 主节点，由哨兵完成主从切换。"
        ),
        maxTakeover: .seconds(5),
        redis: .sentinel
    ) { cluster, recorder in
        recorder.note(Localized(en: "Redis master: SIGKILL", zh: "杀掉 Redis 主节点"))
        await cluster.redis.stop()

        var master = cluster.redis
        try await eventually("Sentinel promotes a replica", every: .milliseconds(100)) {
            master = try await cluster.sentinel?.master() ?? master
            return master !== cluster.redis
        }
        try await recorder.timeTakeover(after: Localized(en: "Sentinel announces a new master", zh: "哨兵选出了新的主节点")) {
            try await cluster.waitForHeartbeat(in: master)
        }
    }

    // MARK: Callbacks

    private static let callbacks = Drill(
        name: "callbacks",
        summary: Localized(
            en: "WeChat keeps pushing through a subscriber outage, a leader crash and a Redis failover.",
            zh: "微信持续推送，期间订阅方下线、leader 被杀、Redis 主从切换。"
        ),
        rotations: 1,
        redis: .sentinel
    ) { cluster, recorder in
        try await CallbackLoad.with(cluster) { load in
            async let pushing: Void = load.push(1000, perSecond: 50)
            try await Task.sleep(for: .seconds(2))
            recorder.note(Localized(en: "all subscribers go down", zh: "所有订阅方下线"))
            await load.stopSubscribers()
            try await recorder.failLeader(Localized(en: "SIGKILL", zh: "被 SIGKILL 杀掉")) { await $0.kill() }
            recorder.note(Localized(en: "Redis master: SIGKILL", zh: "杀掉 Redis 主节点"))
            await cluster.redis.stop()
            try await pushing

            recorder.note(Localized(en: "the subscribers are back", zh: "订阅方恢复"))
            try await load.startSubscribers()
            try await load.waitForAllEvents()
            let count = load.acknowledgedCount
            guard count > 0 else { throw LabError("no push was acknowledged") }
            recorder.note(
                Localized(
                    en: """
                        every subscriber received all \(count) acknowledged events (duplicates: \(load.duplicateCount))
                        """,
                    zh: "已确认的 \(count) 个事件全部送达每个订阅方，重复 \(load.duplicateCount) 次"
                )
            )
        }
    }

    // MARK: WeChat, callers and operators

    private static let wechatDown = Drill(
        name: "wechat-down",
        summary: Localized(
            en: "WeChat returns \"system busy\" while a token is being renewed.",
            zh: "刷新 token 期间，微信一直返回“系统繁忙”。"
        ),
        rotations: 1
    ) { cluster, recorder in
        recorder.note(Localized(en: "WeChat is down", zh: "微信开始返回“系统繁忙”"))
        cluster.wechat.arm(SimulatedFault(.error(-1)))
        // The fault also affects the gateway calls, but those are for another app.
        try await cluster.leader().http.forceRefresh(targetApp) {
            cluster.wechat.calls.contains { $0.fault != nil && $0.app == targetApp }
        }
        try await Task.sleep(for: .seconds(3))
        cluster.wechat.clearFaults()
    }

    private static let stampede = Drill(
        name: "stampede",
        summary: Localized(
            en: "200 callers report a valid token, then report it again after it is revoked.",
            zh: "200 个调用方同时上报有效的 token，等它失效后再上报一次。"
        ),
        rotations: 1
    ) { cluster, recorder in
        let token = try await cluster.token(of: targetApp)
        try await cluster.reportConcurrently(token, of: targetApp, recorder)

        // The leader caches the result of a token check for two seconds.
        try await Task.sleep(for: .milliseconds(2500))
        cluster.wechat.revoke(targetApp)
        try await cluster.reportConcurrently(token, of: targetApp, recorder)
    }

    private static let rollingRestart = Drill(
        name: "rolling-restart",
        summary: Localized(en: "All nodes are restarted, one at a time.", zh: "滚动重启所有节点。")
    ) { cluster, recorder in
        for node in cluster.nodes {
            recorder.note(Localized(en: "node \(node.name): restart", zh: "重启节点 \(node.name)"))
            try await cluster.restart(node)
        }
    }
}

private let redisIsBack = Localized(en: "Redis is back", zh: "Redis 恢复")

extension Cluster {
    fileprivate func restartRedis(_ recorder: Recorder) async throws {
        recorder.note(Localized(en: "Redis: SIGKILL", zh: "杀掉 Redis"))
        await redis.stop()
        try await waitUntilLeaderless()

        try await redis.start()
        try await recorder.timeTakeover(after: redisIsBack) { try await leader() }
    }

    /// Checks Redis directly, because the old leader still reports that it leads until its lease expires.
    fileprivate func waitForHeartbeat(in server: RedisServer) async throws {
        let beatBefore = try await server.run("HGET", redisKey("lease"), "beat")
        try await eventually("the lease is renewed", every: .milliseconds(100)) {
            try await server.run("HGET", redisKey("lease"), "beat") != beatBefore
        }
    }

    /// Sends 200 reports of a token, and throws unless every response has a valid token.
    fileprivate func reportConcurrently(_ token: String, of app: String, _ recorder: Recorder) async throws {
        recorder.note(Localized(en: "200 reports", zh: "同时发出 200 个上报"))
        let responses = try await (1...200).concurrentMap { _ in try await front.report(token, of: app) }

        for response in responses where !wechat.isAlive(response["access_token"] ?? "") {
            throw LabError("a report did not return a valid token: \(response.status) \(response["errmsg"] ?? "")")
        }
    }
}
