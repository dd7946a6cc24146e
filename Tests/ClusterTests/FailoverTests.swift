import ClusterObservation
import LocalCluster
import Subprocess
import Testing
import WeChatSimulator

extension ClusterTests {
    /// The leader or Redis fails while callers read.
    @Suite struct FailoverTests {
        @Test(arguments: ClusterFault.allCases)
        func fault_CostsNoReadAndNoRotation(_ fault: ClusterFault) async throws {
            try await withCluster(fault.adapt(.soonRotated)) { cluster in
                let app = cluster.plan.apps[0]
                try await fault.prepare(cluster)
                try await cluster.rotate(app)
                let (verdict, takeover) = try await cluster.trial(fault.rawValue) { _ in
                    let takeover = try await fault.inflict(on: cluster)
                    try await hold("a needless rotation would come after the call window", for: .seconds(7))
                    return takeover
                }
                verdict.expectUnnoticed()
                if let bound = fault.takeoverBound {
                    takeover.expect(atMost: bound)
                    #expect(verdict.terms == 1)
                    #expect(verdict.failedRefreshes == 0 || fault == .leaderCutOff)
                }
                #expect(try await cluster.agreesOnItsLeader())
                try await cluster.rotate(app)
            }
        }

        @Test func leaderFrozenForLessThanItsLease_KeepsIt() async throws {
            var plan = ClusterPlan.quickToStart
            plan.ttl = "6s"
            try await withCluster(plan) { cluster in
                let leader = try await cluster.awaitLeader()
                let (verdict, _) = try await cluster.trial("leader frozen for 3.5 s, ttl 6s") { trial in
                    try leader.send(.suspend)
                    try await hold("the leader is frozen", for: .milliseconds(3500))
                    try leader.send(.resume)
                    try await trial.refreshIsAnswered(since: .now)
                }
                verdict.expectUnnoticed()
                #expect(verdict.terms == 0)
            }
        }
    }
}
