import ClusterObservation
import Foundation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// `wxkeeper check --live` beside a cluster that runs.
    @Suite struct CheckTests {
        private func check(_ cluster: Cluster) async throws -> Finished {
            let end = try await Finished(
                running: BuiltProgram.path, ["check", "--live", "--config", "\(cluster.folder.path)/a.yaml"])
            try cluster.folder.write(end.output + end.errors, to: "check-\(UUID()).log")
            return end
        }

        @Test func whatIsWrongWithRedisOrWeChat_IsTold_AndNothingIsTouched() async throws {
            let app = ClusterPlan.App("wx-classic", .classic)
            try await withCluster(ClusterPlan(apps: [app])) { cluster in
                let checker = Checker(cluster)
                let keys = try await cluster.redis.run("DBSIZE")
                let good = try await check(cluster)
                #expect(good.ending == .exited(0) && good.errors.isEmpty, "\(good.errors)")
                #expect(good.output.contains("runs our scripts"))
                #expect(good.output.contains("is reached"))
                #expect(good.output.contains("WeChat accepts the one that is kept for wx-classic"))
                #expect(try await cluster.redis.run("DBSIZE") == keys)

                _ = try await cluster.redis.run("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
                let evicting = try await check(cluster)
                #expect(evicting.ending == .exited(0) && evicting.errors.hasPrefix("warning: redis"))
                _ = try await cluster.redis.run("CONFIG", "SET", "maxmemory-policy", "noeviction")

                try cluster.wechat.revoke(app.id, line: app.line)
                let dead = try await check(cluster)
                #expect(dead.ending == .exited(1))
                #expect(dead.errors.contains("WeChat refuses the one that is kept for wx-classic: 40001"))
                #expect(checker.issues == 0)

                try await cluster.redis.kill()
                let alone = try await check(cluster)
                #expect(alone.ending == .exited(69) && alone.errors.contains("redis    "))
                #expect(alone.output.contains("is reached") && !alone.output.contains("token    "))
            }
        }
    }
}
