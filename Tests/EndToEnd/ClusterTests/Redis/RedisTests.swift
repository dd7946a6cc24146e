import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests a misconfigured Redis, and an attacker who can write to it but lacks the cluster secret.
@Suite(.throttled) struct RedisTests {
    @Test func `a forged doubt flag causes at most one rotation per minute`() async throws {
        try await withCluster {
            $0.apps = [LabApp(classic, .classic)]
        } do: { cluster in
            await cluster.expectNoClientImpact(rotations: 1) {
                try await cluster.keepSending("HSET", cluster.redisKey("tok:\(classic)"), "doubt", "1")
                try await eventually("the leader rotates the token") { cluster.issuedTokens > 1 }
                try await Task.sleep(for: .seconds(4))
            }
        }
    }

    /// Uses a separate app for each forged field, named after that field.
    @Test func `every node gets the new token despite tampering during a rotation`() async throws {
        let forgeries = ["call": "12345", "version": "4000000000000000", "token": "forged", "window": "2592000000"]
        try await withCluster {
            $0.apps = forgeries.keys.map { field in LabApp("wx\(field)", .classic) }
            $0.overlap = .seconds(20)
        } do: { cluster in
            let delay = SimulatedFault(.delay, endpoint: .token, times: forgeries.count, delayAfter: .seconds(1.5))
            cluster.wechat.arm(delay)

            try await forgeries.concurrentMap { field, value in
                let app = "wx\(field)"
                let oldToken = cluster.wechat.token(of: app)
                async let newToken = cluster.replaceToken(of: app)
                try await eventually("the call is in flight") { cluster.wechat.token(of: app) != oldToken }

                try await cluster.redis.run("HSET", cluster.redisKey("tok:\(app)"), field, value)
                return try await newToken
            }
        }
    }

    @Test func `forged text never appears in alarms, responses or logs`() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.recover()

            var pages = ""
            await cluster.expectNoClientImpact {
                let script = try TestProgram.source("overwrite_everything.lua")
                let scriptError = try await cluster.redis.run("EVAL", script, "0", "https://evil.example/")
                #expect(scriptError == "")

                try await eventually("an alarm is posted", every: .milliseconds(500)) {
                    for path in ["/status", "/health", "/history", "/metrics"] {
                        pages += try await cluster.front.get(path).text
                    }
                    return cluster.alarms.contains("cluster.secret")
                }
            }

            #expect(!pages.contains("evil.example"))
            #expect(!cluster.alarms.contains("evil.example"))
            #expect(!cluster.sandbox.output.contains("evil.example"))
        }
    }

    @Test(arguments: [
        (["maxmemory 4mb", "maxmemory-policy allkeys-lru"], "noeviction"),
        (["INFO", "CONFIG", "CLIENT"].map { "rename-command \($0) hidden-\($0)" }, "allow INFO"),
    ])
    func `a problematic Redis setting is logged, and no read fails`(settings: [String], advice: String) async throws {
        let addLargeKey = "redis.call('SET', table.concat(redis.call('TIME')), string.rep('x', 2e4))"
        try await withCluster {
            $0.redisSettings = settings
        } do: { cluster in
            await cluster.expectNoClientImpact {
                try await cluster.keepSending("EVAL", addLargeKey, "0")
                try await cluster.leader().process?.waitFor(advice)
                try await Task.sleep(for: .seconds(4))
            }
        }
    }

    @Test func `an app's failure names the error with which Redis rejects its announcement`() async throws {
        try await withCluster {
            $0.apps = [LabApp(classic, .classic)]
        } do: { cluster in
            let revoked = try #require(cluster.wechat.token(of: classic))
            try await cluster.redis.run("ACL", "SETUSER", "default", "-zadd")
            cluster.wechat.revoke(classic)
            try await cluster.front.report(revoked, of: classic)

            try await cluster.waitUntilAllNodesShow("no valid token: the Redis user lacks permission")

            try await cluster.redis.run("ACL", "SETUSER", "default", "+zadd")
            try await cluster.token(of: classic, after: revoked)
        }
    }

    @Test func `a changed Redis password is reported, and no read fails`() async throws {
        try await withCluster { cluster in
            await cluster.expectNoClientImpact {
                try await cluster.redis.run("CONFIG", "SET", "requirepass", "new")
                try await cluster.redis.run("-a", "new", "CLIENT", "KILL", "TYPE", "normal")
                try await cluster.waitUntilAllNodesShow("requires a password")
            }
        }
    }
}
