import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// What any node, and not only the leader, can tell its callers.
struct SnapshotTests {
    @Test func aFollowerKnowsWhenTheLeaderTriesAgain() throws {
        let cluster = SimulatedCluster([.stable], settles: false)
        cluster.world.weChat.refusal = Refusal(errcode: 45009, .pause(for: .seconds(3600)))
        cluster.run(for: 100)

        let nextAttempt = try #require(cluster.follower.unhealthy.first?.nextAttempt)
        #expect((.seconds(3495) ... .seconds(3505)).contains(nextAttempt))
    }

    @Test func aFollowerKnowsWhoseAddressWasRejected() {
        let cluster = SimulatedCluster([.stable], settles: false)
        for node in cluster.world.nodes {
            node.obstacle = .addressRejected
        }
        cluster.run(for: 60)

        let failure = cluster.follower.unhealthy.first?.lastFailure
        #expect(failure?.weChatError?.node == cluster.leader.name)
    }

    @Test func aMissingTicketIsExplainedByTheFailureOfItsToken() {
        let cluster = SimulatedCluster([.stable, .stableTicket], settles: false)
        cluster.world.weChat.refusal = Refusal(errcode: 40125, .stop)
        cluster.run(for: 5)

        let node = cluster.follower
        guard case .missing(.fetchFailed(let failure), _) = node.snapshot.read(.stableTicket, at: node.now) else {
            Issue.record("the ticket is not missing because of a failed call")
            return
        }
        #expect(failure.errcode == 40125)
    }

    @Test func aReplacedTokenBelongsToItsAppUntilTheOverlapEnds() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        let old = cluster.token()
        #expect(cluster.ask(.forced) == .refreshed)

        cluster.run(for: 290)
        #expect(node.snapshot.owner(of: old, overlap: node.schedule.overlap, at: node.now) == CredentialID.classic.app)

        cluster.run(for: 20)
        #expect(node.snapshot.owner(of: old, overlap: node.schedule.overlap, at: node.now) == nil)
    }
}
