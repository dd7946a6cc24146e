import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests long Redis outages.
@Suite(.throttled) struct OutageTests {
    @Test func `stable and WeCom tokens are refreshed during and after a Redis outage`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(stable, settings: "tickets: [jsapi]"), LabApp(office, .wecom), LabApp(classic, .classic)]
        } do: { cluster in
            let follower = try await cluster.follower()
            try await cluster.waitForSavedRosters()
            try await cluster.redis.run("SAVE")
            await cluster.redis.stop()
            try await cluster.waitUntilLeaderless()

            // Stable and WeCom tokens can still be replaced, but classic tokens cannot.
            let stableToken = try await cluster.replaceTokenWithoutRedis(of: stable)
            try await cluster.replaceTokenWithoutRedis(of: office)
            try await eventually(follower.http, shows: "the classic token expires in")
            let classicReport = try await follower.http.report(cluster.wechat.token(of: classic), of: classic)
            #expect(classicReport.status == 503)

            // A node that starts during the outage gets the token and the ticket without a rotation.
            await follower.kill()
            try await follower.start()
            try await eventually(follower.http, shows: stableToken, at: "/token?appid=\(stable)")
            try await eventually(follower.http, shows: #""ticket":"#, at: "/ticket?appid=\(stable)&type=jsapi")
            #expect(cluster.wechat.calls.count { $0.isRotating } == 1)

            // Redis restarts with the revoked token. The nodes must not serve it again.
            let returnedAt = cluster.wechat.now
            try await cluster.redis.start()
            try await eventually("Redis has a new version", every: .milliseconds(50)) {
                #expect(await follower.http.token(of: stable) == stableToken)

                let storedVersion = try await cluster.redis.run("HGET", cluster.redisKey("tok:\(stable)"), "version")
                let status = try await follower.http.get("/status").text
                let hasProvisionalToken = status.contains(#""version":0"#)
                return status.contains(#""version":\#(storedVersion)"#) && !hasProvisionalToken
            }
            #expect(cluster.wechat.calls.contains { $0.app == stable && $0.start > returnedAt })
        }
    }

    /// This takes 25 minutes.
    @Test(.enabled(if: isLongRun, "needs --long"))
    func `tokens are renewed for ten lifetimes without Redis and after the last leader dies`() async throws {
        let lifetime = Duration.seconds(120)
        try await withCluster {
            $0.apps = [LabApp(stable), LabApp(office, .wecom)]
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

            #expect(recording.violations(expectedRotations: .max, maxDeadTime: maxDeadTime) == [])
            #expect(recording.deadReads(of: stable) == 0)
            #expect(cluster.wechat.calls.allSatisfy { !$0.isRotating })
            print("\(recording.rotations) tokens issued; a dead WeCom token was served for \(recording.deadTime)")
        }
    }
}
