import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests a leader that reaches Redis and WeChat, but cannot get reports from its followers.
///
/// `LinkTrial` checks that tokens are then repaired.
@Suite(.exclusive) struct UnreachableLeaderTests {
    @Test(arguments: [3, 5])
    func `a leader that no follower can reach hands over once`(nodeCount: Int) {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(), count: nodeCount))
        let unreachable = cluster.leader
        unreachable.closePort()

        cluster.run(for: 10)
        #expect(!unreachable.isLeader)

        cluster.run(for: 600)
        #expect(cluster.takeovers == 1)
    }

    @Test(arguments: [2, 3, 5])
    func `a follower that is cut off from its peers does not move the lease`(nodeCount: Int) {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(), count: nodeCount))
        cluster.follower.peersUnreachableUntil = .infinity

        cluster.run(for: 180)
        #expect(cluster.takeovers == 0)
    }

    @Test(arguments: [3, 5])
    func `the lease comes to rest if no node reaches another`(nodeCount: Int) {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(), count: nodeCount))
        for node in cluster.running {
            node.closePort()
        }

        cluster.run(for: 600)
        #expect(cluster.takeovers <= 1)
    }

    @Test func `the lease goes to a follower that is reachable, has no fault and has all apps`() {
        let cluster = SimulatedCluster([.classic, .stable], schedules: Array(repeating: Schedule(), count: 5))
        let followers = cluster.running.filter { !$0.isLeader }
        followers[0].closePort()
        followers[1].diskFullUntil = .infinity
        followers[2].deliver(.configured([CredentialSpec.classic].apps))
        cluster.run(for: 10)
        cluster.leader.closePort()

        cluster.run(for: 30)
        #expect(followers[3].isLeader)
        #expect(cluster.takeovers == 1)
    }

    @Test func `the lease does not return at once to followers that have just led`() {
        let cluster = SimulatedCluster()
        for _ in 1...2 {
            cluster.leader.deliver(.stepDown)
            cluster.run(for: 5)
        }
        let unreachable = cluster.leader
        unreachable.closePort()

        #expect((40...60).contains(cluster.time { !unreachable.isLeader }))
    }
}
