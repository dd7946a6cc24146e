import ClusterObservation
import LocalCluster
import Subprocess
import Testing

extension ClusterTests {
    /// What a cluster remembers of itself.
    @Suite struct HistoryTests {
        @Test func afterAKill_EveryNodeTellsTheSameStory() async throws {
            try await withCluster(.quickToStart) { cluster in
                let leader = try await cluster.awaitLeader()
                try leader.send(.kill)
                _ = try await cluster.takeover(from: leader, since: .now)
                let others = cluster.nodes.filter { $0 !== leader }
                let key = cluster.secrets.operate
                try await eventually("both tell why the leader changed", every: .milliseconds(100)) {
                    let stories = [try await others[0].history(key: key), try await others[1].history(key: key)]
                    let last = stories[0].terms.first
                    return stories[0] == stories[1] && last?.what == "takeover" && last?.node != leader.name
                        && last?.reason == "\(leader.name) did not renew the lease"
                }
                let story = try await others[0].history(key: key)
                #expect(story.terms.contains { $0.what == "takeover" && $0.node == leader.name })
                #expect(story.rotations.contains { $0.reason == "there was none" }, "\(story.rotations)")
            }
        }
    }
}
