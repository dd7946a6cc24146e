import CurlClient
import WeChatSimulator

extension Drill {
    /// Every drill, in the order of docs/drill.md.
    package static let all: [Drill] = [
        stopLeader, stepDown, killLeader, loseLeader, killLeaderInCall, pauseLeader, cutLeader, cutLeaderFromWeChat,
        redisDown, redisAway, redisEmpty, redisRestore, redisFailover, wechatDown, stampede, rollingRestart,
    ]

    // MARK: The leader fails

    private static let stopLeader = Drill(
        name: "stop-leader",
        summary: "The leader gets SIGTERM.",
        maxTakeover: .milliseconds(100)
    ) { _, recorder in
        try await recorder.unseatLeader("SIGTERM") { leader in
            try await leader.stop()
        }
    }

    private static let stepDown = Drill(
        name: "step-down",
        summary: "An operator tells the leader to hand over.",
        maxTakeover: .milliseconds(100)
    ) { _, recorder in
        try await recorder.unseatLeader("step-down") { leader in
            try await leader.http.post("/operate/step-down")
        }
    }

    private static let killLeader = Drill(
        name: "kill-leader",
        summary: "The leader is killed, and its lease released as under systemd.",
        maxTakeover: .milliseconds(200)
    ) { _, recorder in
        try await recorder.unseatLeader("SIGKILL, then release") { leader in
            await leader.kill()
            try await leader.release()
        }
    }

    private static let loseLeader = Drill(
        name: "lose-leader",
        summary: "The leader is killed, and nobody releases its lease.",
        maxTakeover: .milliseconds(3500)
    ) { _, recorder in
        try await recorder.unseatLeader("SIGKILL") { leader in
            await leader.kill()
        }
    }

    private static let killLeaderInCall = Drill(
        name: "kill-leader-in-call",
        summary: "The leader is killed while WeChat works on its call.",
        maxTakeover: .milliseconds(200),
        rotations: 2
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        let issuedBefore = cluster.issuedTokens
        cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(4)))

        // The leader dies before it answers, so the request runs on the side and its error is dropped.
        async let _ = leader.http.forceRefresh(victimApp) { cluster.wechat.hasStruck }
        try await eventually("the call arrives") { cluster.wechat.hasStruck }
        try await recorder.unseatLeader("SIGKILL in a call, then release") { leader in
            await leader.kill()
            try await leader.release()
        }
        try await eventually("the lost token is replaced") { cluster.issuedTokens >= issuedBefore + 2 }
    }

    private static let pauseLeader = Drill(
        name: "pause-leader",
        summary: "The leader freezes, and wakes after it was replaced.",
        maxTakeover: .milliseconds(3500)
    ) { _, recorder in
        try await recorder.unseatLeader("SIGSTOP") { leader in
            leader.send(.suspend)
        }
        try await Task.sleep(for: .seconds(3))
    }

    private static let cutLeader = Drill(
        name: "cut-leader",
        summary: "The leader is cut off from Redis and the other nodes.",
        maxTakeover: .milliseconds(3500),
        hasRelays: true
    ) { _, recorder in
        try await recorder.unseatLeader("cut off") { leader in
            leader.relays[.redis]?.cut()
            leader.relays[.peers]?.cut()
        }
        try await Task.sleep(for: .seconds(3))
    }

    private static let cutLeaderFromWeChat = Drill(
        name: "cut-leader-from-wechat",
        summary: "Only the leader cannot reach WeChat.",
        hasRelays: true
    ) { cluster, recorder in
        try await recorder.unseatLeader("cut off from WeChat") { leader in
            leader.relays[.wechat]?.cut()
            try await eventually("reports make the leader notice", every: .milliseconds(200)) {
                try await leader.http.report(cluster.wechat.token(of: victimApp), of: victimApp)
                return await !leader.isLeader
            }
        }
    }

    // MARK: Redis fails

    private static let redisDown = Drill(
        name: "redis-down",
        summary: "Redis is killed, and returns with its data.",
        maxTakeover: .seconds(5)
    ) { cluster, recorder in
        try await cluster.redis.run("SAVE")
        try await cluster.restartRedis(recorder)
    }

    private static let redisAway = Drill(
        name: "redis-away",
        summary: "Redis stays away while a stable token dies, and then the last leader too.",
        maxTakeover: .seconds(5),
        rotations: 2
    ) { cluster, recorder in
        let leader = try await cluster.leader()
        recorder.note("Redis: SIGKILL")
        await cluster.redis.stop()
        try await cluster.waitUntilNoNodeLeads()

        recorder.note("WeChat revokes the stable token")
        try await cluster.replaceTokenWithoutRedis(of: stableApp)

        recorder.note("last leader \(leader.name): SIGKILL; WeChat revokes the token again")
        await leader.kill()
        try await cluster.replaceTokenWithoutRedis(of: stableApp)

        try await cluster.redis.start()
        try await recorder.timeTakeover(after: "Redis is back") { try await cluster.leader(after: leader) }
    }

    private static let redisEmpty = Drill(
        name: "redis-empty",
        summary: "Redis is emptied.",
        maxTakeover: .seconds(5)
    ) { cluster, recorder in
        try await recorder.timeTakeover(after: "FLUSHALL") {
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
        summary: "Redis returns from a backup that holds a dead token.",
        maxTakeover: .seconds(5),
        rotations: 1
    ) { cluster, recorder in
        try await cluster.redis.run("SAVE")
        recorder.note("backup taken; WeChat revokes a token")
        try await cluster.replaceToken(of: victimApp)
        try await cluster.restartRedis(recorder)
    }

    private static let redisFailover = Drill(
        name: "redis-failover",
        summary: "The Redis master is killed, and Sentinel promotes a replica.",
        maxTakeover: .seconds(5),
        hasSentinel: true
    ) { cluster, recorder in
        recorder.note("Redis master: SIGKILL")
        await cluster.redis.stop()

        var master = cluster.redis
        try await eventually("Sentinel promotes a replica", every: .milliseconds(100)) {
            master = try await cluster.sentinel?.master() ?? master
            return master !== cluster.redis
        }
        try await recorder.timeTakeover(after: "Sentinel names a new master") {
            try await cluster.waitForHeartbeat(in: master)
        }
    }

    // MARK: WeChat, callers and operators

    private static let wechatDown = Drill(
        name: "wechat-down",
        summary: "WeChat answers \"system busy\" while a token is being renewed.",
        rotations: 1
    ) { cluster, recorder in
        recorder.note("WeChat is down")
        cluster.wechat.arm(SimulatedFault(.error(-1)))
        try await cluster.leader().http.forceRefresh(victimApp) { cluster.wechat.hasStruck }
        try await Task.sleep(for: .seconds(3))
        cluster.wechat.clearFaults()
    }

    private static let stampede = Drill(
        name: "stampede",
        summary: "200 callers report a live token, and again once it is dead.",
        rotations: 1
    ) { cluster, recorder in
        let token = try await cluster.token(of: victimApp)
        try await cluster.reportAllAtOnce(token, of: victimApp, recorder)

        // The leader remembers WeChat's verdict on the token for two seconds.
        try await Task.sleep(for: .milliseconds(2500))
        cluster.wechat.revoke(victimApp)
        try await cluster.reportAllAtOnce(token, of: victimApp, recorder)
    }

    private static let rollingRestart = Drill(
        name: "rolling-restart",
        summary: "All nodes are restarted, one after the other."
    ) { cluster, recorder in
        for node in cluster.nodes {
            recorder.note("node \(node.name): restart")
            try await cluster.restart(node)
        }
    }
}

extension Cluster {
    fileprivate func restartRedis(_ recorder: Recorder) async throws {
        recorder.note("Redis: SIGKILL")
        await redis.stop()
        try await waitUntilNoNodeLeads()

        try await redis.start()
        try await recorder.timeTakeover(after: "Redis is back") { try await leader() }
    }

    /// Asks Redis itself, because the old leader goes on saying that it leads for as long as its lease lasts.
    fileprivate func waitForHeartbeat(in server: RedisServer) async throws {
        let beatBefore = try await server.run("HGET", redisKey("lease"), "beat")
        try await eventually("the lease is renewed", every: .milliseconds(100)) {
            try await server.run("HGET", redisKey("lease"), "beat") != beatBefore
        }
    }

    /// Sends 200 reports of a token, and throws unless each is answered with a live one.
    fileprivate func reportAllAtOnce(_ token: String, of app: String, _ recorder: Recorder) async throws {
        recorder.note("200 reports")
        let responses = try await (1...200).concurrentMap { _ in try await front.report(token, of: app) }

        for response in responses where !wechat.isAlive(response["access_token"] ?? "") {
            throw LabError("a report got no live token: \(response.status) \(response["errmsg"] ?? "")")
        }
    }
}
