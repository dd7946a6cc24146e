import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Redis is set up badly, or somebody without the cluster secret writes to it.
@Suite(.serialized) struct RedisTests {
    @Test func forgedDoubtCostsOneRotationAMinute() async throws {
        try await withCluster {
            $0.apps = [.init(classic, .classic)]
        } do: { cluster in
            await cluster.expectUnnoticed(rotations: 1) {
                try await cluster.keepSending("HSET", cluster.redisKey("tok:\(classic)"), "doubt", "1")
                try await eventually("the leader believes it once") { cluster.issued > 1 }
                try await Task.sleep(for: .seconds(4))
            }
        }
    }

    @Test func tamperingDuringARotationLeavesNoNodeWithTheDeadToken() async throws {
        let forgeries = ["call": "12345", "version": "4000000000000000", "token": "forged", "window": "2592000000"]
        try await withCluster {
            ($0.apps, $0.overlap) = (forgeries.keys.map { .init("wx\($0)", .classic) }, .seconds(20))
        } do: { cluster in
            cluster.wechat.arm(
                SimulatedFault(.delay, endpoint: .token, times: forgeries.count, delayAfter: .seconds(1.5))
            )
            try await forgeries.concurrentMap { field, value in
                let app = "wx\(field)"
                let old = cluster.wechat.token(of: app)
                async let new = cluster.replaceToken(of: app)
                try await eventually("the call is open") { cluster.wechat.token(of: app) != old }
                try await cluster.redis.run("HSET", cluster.redisKey("tok:\(app)"), field, value)
                return try await new
            }
        }
    }

    @Test func forgedTextReachesNoAlarmPageOrLog() async throws {
        let overwriteEverything = """
            for _, key in ipairs(redis.call('KEYS', '*')) do
                redis.pcall('HSET', key, ARGV[1], '', 'trouble', '')
                for _, field in ipairs(redis.pcall('HKEYS', key)) do
                    if not tonumber(redis.call('HGET', key, field)) then redis.call('HSET', key, field, ARGV[1]) end
                end
                redis.pcall('LPUSH', key, ARGV[1])
                redis.pcall('ZADD', key, redis.call('TIME')[1] .. '999999', ARGV[1])
            end
            """
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.mend()
            var shown = ""
            await cluster.expectUnnoticed {
                #expect(try await cluster.redis.run("EVAL", overwriteEverything, "0", "https://evil.example/") == "")
                try await eventually("an alarm is posted", every: .milliseconds(500)) {
                    for path in ["/status", "/health", "/history", "/metrics"] {
                        shown += try await cluster.front.get(path).text
                    }
                    return cluster.alarms.contains("cluster.secret")
                }
            }
            #expect(!(shown + cluster.alarms + cluster.sandbox.output).contains("evil.example"))
        }
    }

    @Test(arguments: [
        (["maxmemory 4mb", "maxmemory-policy allkeys-lru"], "noeviction"),
        (["INFO", "CONFIG", "CLIENT"].map { "rename-command \($0) hidden-\($0)" }, "allow INFO"),
    ])
    func awkwardSettingKeepsTheLeaderAndIsExplained(settings: [String], advice: String) async throws {
        try await withCluster {
            $0.redisSettings = settings
        } do: { cluster in
            await cluster.expectUnnoticed {
                let fill = "redis.call('SET', table.concat(redis.call('TIME')), string.rep('x', 2e4))"
                try await cluster.keepSending("EVAL", fill, "0")
                try await cluster.leader().process?.waitFor(advice)
                try await Task.sleep(for: .seconds(4))
            }
            if isLongRun { #expect(cluster.terms <= 2, "Redis evicts by sampling, so it may hit the lease once") }
        }
    }

    @Test func newPasswordCostsNoReadAndIsExplained() async throws {
        try await withCluster { cluster in
            await cluster.expectUnnoticed {
                try await cluster.redis.run("CONFIG", "SET", "requirepass", "new")
                try await cluster.redis.run("-a", "new", "CLIENT", "KILL", "TYPE", "normal")
                for node in cluster.nodes { try await eventually(node.http, shows: "requires a password") }
            }
        }
    }
}
