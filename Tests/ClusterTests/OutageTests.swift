import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

private let office = "office"

/// Redis stays away.
@Suite(.serialized) struct OutageTests {
    @Test func drillCostsNoRead() async throws { try await rehearse("redis-away") }

    @Test func everythingButClassicTokensGoesOnAndRedisGetsOnlyWhatIsFetchedAgain() async throws {
        try await withCluster {
            $0.apps = [.init(stable, settings: "tickets: [jsapi]"), .init(office, .wecom), .init(classic, .classic)]
        } do: { cluster in
            let follower = try await cluster.follower()
            try await cluster.redis.run("SAVE")
            await cluster.redis.stop()
            try await cluster.awaitNoLeader()
            let stableToken = try await cluster.replaceTokenWithoutRedis(of: stable)
            try await cluster.replaceTokenWithoutRedis(of: office)
            try await eventually(follower.http, shows: "the classic token ends in")
            #expect(try await follower.http.report(cluster.wechat.token(of: classic), of: classic).status == 503)

            await follower.kill()
            try await follower.start()
            try await eventually(follower.http, shows: stableToken, at: "/token?appid=\(stable)")
            try await eventually(follower.http, shows: #""ticket":"#, at: "/ticket?appid=\(stable)&type=jsapi")
            #expect(cluster.wechat.calls.count { $0.isRotating } == 1)

            let record = cluster.redisKey("tok:\(stable)")
            let returnedAt = cluster.wechat.now
            try await cluster.redis.start()
            try await eventually("Redis has a new version", every: .milliseconds(50)) {
                #expect(await follower.http.token(of: stable) == stableToken)
                let version = try await cluster.redis.run("HGET", record, "version")
                let status = try await follower.http.get("/status").text
                return status.contains(#""version":\#(version)"#) && !status.contains(#""version":0"#)
            }
            #expect(cluster.wechat.calls.contains { $0.app == stable && $0.start > returnedAt })
        }
    }

    /// Takes 25 minutes.
    @Test(.enabled(if: isLongRun)) func tenLifetimesWithoutRedisThenWithoutTheLastLeader() async throws {
        let lifetime = Duration.seconds(120)
        try await withCluster {
            $0.apps = [.init(stable), .init(office, .wecom)]
            $0.balancers = [.haproxy]
            $0.lifetime = lifetime
            $0.overlap = .seconds(30)
            $0.watch = .seconds(10)
        } do: { cluster in
            let leader = try await cluster.leader()
            let follower = try await cluster.follower()
            let recording = await Recorder.record(cluster, readsPerSecond: 50) { _ in
                await cluster.redis.stop()
                try await Task.sleep(for: lifetime * 10)
                #expect(Set(cluster.wechat.calls.map(\.node)) == [leader.name])
                await leader.kill()
                try await Task.sleep(for: lifetime + .seconds(10))
                await follower.kill()
                try await follower.start()
                try await Task.sleep(for: lifetime + .seconds(10))
            }
            #expect(recording.violations(rotations: .max, allowedDeadTime: 2) == [])
            #expect(recording.deadReads(of: stable) == 0)
            #expect(cluster.wechat.calls.allSatisfy { !$0.isRotating })
            print("\(recording.rotations) tokens issued; a dead WeCom token was served for \(recording.deadTime) s")
        }
    }
}
