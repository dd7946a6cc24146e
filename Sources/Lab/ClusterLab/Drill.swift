import CurlClient
import KeeperCore
import WeChatSimulator

/// One fault, rehearsed on a private cluster under load.
package struct Drill: Sendable {
    package let name: String
    package let summary: String
    /// The promised time to a new leader, in seconds.
    package var takeover: Double?
    /// How many new tokens the fault calls for.
    var rotations = 0
    var hasRelays = false, hasSentinel = false
    let fault: @Sendable (Cluster, Recorder) async throws -> Void

    /// How to run a drill.
    package struct Options: Sendable {
        package var hasTLS = false
        package var balancer = Balancer.haproxy
        package var readsPerSecond = 200
        /// See `Cluster.Plan.isPatient`.
        package var isPatient = false
        /// Another version of `wxkeeper` for the followers to run.
        package var followerProgram: String?

        package init() {}
    }

    /// The rotations that have a reason: the fault's, and the one that ends every drill.
    package var neededRotations: Int { rotations + 1 }

    /// Starts a cluster, applies the fault, mends it, and has a token rotated; throws if the cluster does not start.
    package func run(_ options: Options) async throws -> Recording {
        var plan = Cluster.Plan()
        plan.apps = [.init(victim, .classic), .init(witness, .classic), .init(stable)]
        (plan.hasTLS, plan.balancers, plan.latency) = (options.hasTLS, [options.balancer], .milliseconds(50))
        (plan.hasRelays, plan.hasSentinel, plan.isPatient) = (hasRelays, hasSentinel, options.isPatient)
        return try await Cluster.with(plan) { cluster in
            if let program = options.followerProgram {
                let leader = try await cluster.leader()
                for node in cluster.nodes where node !== leader { try await cluster.restart(node, as: program) }
            }
            return await Recorder.record(cluster, readsPerSecond: options.readsPerSecond) { recorder in
                try await fault(cluster, recorder)
                try await cluster.mend()
                // If two nodes believed that they lead, this would make their calls overlap.
                recorder.note("all nodes are ready; each gets an order for a new token")
                let old = cluster.wechat.token(of: witness)
                try await eventually("an order is carried out", every: .seconds(1)) {
                    try await cluster.nodes.concurrentMap { try await $0.http.order(witness) }
                    return cluster.wechat.token(of: witness) != old
                }
                try await cluster.token(of: witness, after: old)
            }
        }
    }
}

/// Faults rotate one app and the final check another, because an app's unplanned rotations are a minute apart.
private let victim = "wxvictim"
private let witness = "wxwitness"
private let stable = "wxstable"

extension Drill {
    /// Every drill.
    package static let all: [Drill] = [
        Drill(name: "stop-leader", summary: "The leader gets SIGTERM.", takeover: 0.1) { _, recorder in
            try await recorder.unseat("SIGTERM") { try await $0.stop() }
        },
        Drill(name: "step-down", summary: "An operator tells the leader to hand over.", takeover: 0.1) { _, recorder in
            try await recorder.unseat("step-down") { try await $0.http.post("/operate/step-down") }
        },
        Drill(
            name: "kill-leader",
            summary: "The leader is killed, and its lease released as under systemd.",
            takeover: 0.2
        ) { _, recorder in
            try await recorder.unseat("SIGKILL, then release") {
                await $0.kill()
                try await $0.release()
            }
        },
        Drill(name: "lose-leader", summary: "The leader is killed, and nobody releases its lease.", takeover: 3.5) {
            _,
            recorder in
            try await recorder.unseat("SIGKILL") { await $0.kill() }
        },
        Drill(
            name: "kill-leader-in-call",
            summary: "The leader is killed while WeChat works on its call.",
            takeover: 0.2,
            rotations: 2
        ) { cluster, recorder in
            let (leader, before) = (try await cluster.leader(), cluster.issued)
            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(4)))
            async let _ = leader.http.order(victim) { cluster.wechat.hasStruck }
            try await eventually("the call arrives") { cluster.wechat.hasStruck }
            try await recorder.unseat("SIGKILL in a call, then release") {
                await $0.kill()
                try await $0.release()
            }
            try await eventually("the lost token is replaced") { cluster.issued >= before + 2 }
        },
        Drill(name: "pause-leader", summary: "The leader freezes, and wakes after it was replaced.", takeover: 3.5) {
            _,
            recorder in
            try await recorder.unseat("SIGSTOP") { $0.send(.suspend) }
            try await Task.sleep(for: .seconds(3))
        },
        Drill(
            name: "cut-leader",
            summary: "The leader is cut off from Redis and the other nodes.",
            takeover: 3.5,
            hasRelays: true
        ) { _, recorder in
            try await recorder.unseat("cut off") {
                $0.relays[.redis]?.cut()
                $0.relays[.peers]?.cut()
            }
            try await Task.sleep(for: .seconds(3))
        },
        Drill(name: "cut-leader-from-wechat", summary: "Only the leader cannot reach WeChat.", hasRelays: true) {
            cluster,
            recorder in
            try await recorder.unseat("cut off from WeChat") { leader in
                leader.relays[.wechat]?.cut()
                try await eventually("reports make the leader notice", every: .milliseconds(200)) {
                    try await leader.http.report(cluster.wechat.token(of: victim), of: victim)
                    return await !leader.isLeader
                }
            }
        },
        Drill(name: "redis-down", summary: "Redis is killed, and returns with its data.", takeover: 5) {
            cluster,
            recorder in
            try await cluster.redis.run("SAVE")
            try await cluster.restartRedis(recorder)
        },
        Drill(
            name: "redis-away",
            summary: "Redis stays away while a stable token dies, and then the last leader too.",
            takeover: 5,
            rotations: 2
        ) { cluster, recorder in
            let leader = try await cluster.leader()
            recorder.note("Redis: SIGKILL")
            await cluster.redis.stop()
            try await cluster.awaitNoLeader()
            recorder.note("WeChat revokes the stable token")
            try await cluster.replaceTokenWithoutRedis(of: stable)

            recorder.note("last leader \(leader.name): SIGKILL; WeChat revokes the token again")
            await leader.kill()
            try await cluster.replaceTokenWithoutRedis(of: stable)

            try await cluster.redis.start()
            try await recorder.timeTakeover("Redis is back") { try await cluster.leader(after: leader) }
        },
        Drill(name: "redis-empty", summary: "Redis is emptied.", takeover: 5) { cluster, recorder in
            try await recorder.timeTakeover("FLUSHALL") {
                try await cluster.redis.run("FLUSHALL")
                try await cluster.awaitHeartbeat(in: cluster.redis)
            }
            for app in cluster.plan.apps {
                try await eventually("the token is back in Redis", every: .milliseconds(200)) {
                    try await cluster.redis.run("HEXISTS", cluster.redisKey("tok:\(app.id)"), "token") == "1"
                }
            }
        },
        Drill(
            name: "redis-restore",
            summary: "Redis returns from a backup that holds a dead token.",
            takeover: 5,
            rotations: 1
        ) { cluster, recorder in
            try await cluster.redis.run("SAVE")
            recorder.note("backup taken; WeChat revokes a token")
            try await cluster.replaceToken(of: victim)
            try await cluster.restartRedis(recorder)
        },
        Drill(
            name: "redis-failover",
            summary: "The Redis master is killed, and Sentinel promotes a replica.",
            takeover: 5,
            hasSentinel: true
        ) { cluster, recorder in
            recorder.note("Redis master: SIGKILL")
            await cluster.redis.stop()
            var master = cluster.redis
            try await eventually("Sentinel promotes a replica", every: .milliseconds(100)) {
                master = try await cluster.sentinel?.master() ?? master
                return master !== cluster.redis
            }
            try await recorder.timeTakeover("Sentinel names a new master") {
                try await cluster.awaitHeartbeat(in: master)
            }
        },
        Drill(
            name: "wechat-down",
            summary: "WeChat answers \"system busy\" while a token is being renewed.",
            rotations: 1
        ) { cluster, recorder in
            recorder.note("WeChat is down")
            cluster.wechat.arm(SimulatedFault(.error(-1)))
            try await cluster.leader().http.order(victim)
            try await Task.sleep(for: .seconds(3))
            cluster.wechat.clearFaults()
        },
        Drill(name: "stampede", summary: "200 callers report a live token, and again once it is dead.", rotations: 1) {
            cluster,
            recorder in
            let old = try await cluster.token(of: victim)
            func stampede() async throws {
                recorder.note("200 reports")
                let answers = try await (1...200).concurrentMap { _ in try await cluster.front.report(old, of: victim) }
                let wrong = answers.first { !cluster.wechat.isAlive($0["access_token"] ?? "") }
                if let wrong { throw LabError("a report got no live token: \(wrong.status) \(wrong["errmsg"] ?? "")") }
            }
            try await stampede()
            try await Task.sleep(for: .seconds(2.5))  // WeChat's verdict is cached for two seconds.
            cluster.wechat.revoke(victim)
            try await stampede()
        },
        Drill(name: "rolling-restart", summary: "All nodes are restarted, one after the other.") { cluster, recorder in
            for node in cluster.nodes {
                recorder.note("node \(node.name): restart")
                try await cluster.restart(node, as: "wxkeeper")
            }
        },
    ]
}

extension Cluster {
    fileprivate func restart(_ node: Node, as program: String) async throws {
        try await node.stop()
        try await node.start(program)
        try await mend()
        try await Task.sleep(for: .seconds(2))  // The balancer needs two good checks.
    }

    fileprivate func restartRedis(_ recorder: Recorder) async throws {
        recorder.note("Redis: SIGKILL")
        await redis.stop()
        try await awaitNoLeader()
        try await redis.start()
        try await recorder.timeTakeover("Redis is back") { try await leader() }
    }

    fileprivate func awaitHeartbeat(in server: RedisServer) async throws {
        let before = try await server.run("HGET", redisKey("lease"), "beat")
        try await eventually("the lease is renewed", every: .milliseconds(100)) {
            try await server.run("HGET", redisKey("lease"), "beat") != before
        }
    }
}
