import Basics
import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests half-broken nodes.
///
/// `PartialFailure` covers the load balancers with random faults.
@Suite(.exclusive) struct FaultTests {
    // MARK: Readiness

    @Test func `a degraded node becomes ready again when only one better peer is left`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        node.redisUnreachableUntil = .infinity
        #expect(cluster.time { node.health.reasonsNotReady == [.degraded] } < 6)

        cluster.leader.kill()

        #expect(cluster.time { node.health.isReady } < 5)
        #expect(node.health.faults == [.redis])
    }

    @Test func `a failed call is no fault if the check succeeds`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower

        cluster.run(for: 60, every: 0.5) {
            node.deliver(.weChatSuspected)
            node.deliver(.addressSuspected(CredentialID.classic.app))
            #expect(node.health.isStrictlyReady)
        }
    }

    @Test func `a node that cannot check its classic token stays ready while a peer responds`() {
        let cluster = SimulatedCluster([.classic, .stable])
        cluster.world.redis.isOffline = true
        for node in cluster.running {
            node.weChatFailure = .timeout
        }

        cluster.run(for: 400, every: 1) { #expect(cluster.isReady) }
    }

    @Test(arguments: [true, false])
    func `a node without tokens stays ready for callbacks unless the leader has one`(leaderHasToken: Bool) {
        let cluster = SimulatedCluster([.stable], settles: leaderHasToken)
        cluster.world.weChat.rejection = Rejection(errcode: 40125, .stop)
        cluster.run(for: 5)

        var snapshot = cluster.follower.snapshot
        snapshot.upsert(CredentialState(spec: .stable))
        snapshot.receivesCallbacks = true

        #expect(snapshot.health(at: cluster.follower.now).isReady == !leaderHasToken)
    }

    // MARK: The lease

    @Test func `the lease stays when WeChat goes down and returns for all nodes`() {
        let cluster = SimulatedCluster([.stable])
        for failure in [FetchFailure.timeout, nil] {
            for node in cluster.running {
                node.weChatFailure = failure
            }
            cluster.run(for: 300)
        }

        #expect(cluster.takeovers == 0)
    }

    @Test func `a node whose address was rejected tries again when it takes the lease`() {
        let cluster = SimulatedCluster([.stable], schedules: [Schedule()])
        let node = cluster.leader
        cluster.world.redis.isOffline = true
        node.weChatFailure = .addressRejected
        cluster.runUntil { !node.unhealthy.isEmpty }
        cluster.world.weChat.revoke(.stable)

        node.weChatFailure = nil
        cluster.world.redis.isOffline = false

        #expect(cluster.time { cluster.serves(.stable) } < 11)
    }

    // MARK: Tokens without Redis

    @Test func `a former leader without Redis forwards a report to its successor`() {
        let cluster = SimulatedCluster()
        let old = cluster.leader
        old.redisUnreachableUntil = .infinity
        cluster.run(for: 8)
        cluster.world.weChat.revoke(.classic)

        #expect(cluster.reportCurrentToken(at: old) == .refreshed)
        #expect(cluster.serves())
    }

    @Test func `a node without Redis gets a new classic token even if nothing is reported to it`() {
        let cluster = SimulatedCluster()
        cluster.follower.redisUnreachableUntil = .infinity
        cluster.run(for: 8)
        cluster.world.weChat.revoke(.classic)

        #expect(cluster.reportCurrentToken(at: cluster.leader) == .refreshed)
        #expect(cluster.time { cluster.serves() } < 11)
    }

    @Test(arguments: 0..<3)
    func `another node replaces a stable token if WeChat rejects the last leader's address`(reportedAt index: Int) {
        let cluster = SimulatedCluster([.stable])
        cluster.leader.weChatFailure = .addressRejected
        cluster.world.redis.isOffline = true
        cluster.run(for: 5)
        cluster.world.weChat.revoke(.stable)

        #expect(cluster.reportCurrentToken(.stable, at: cluster.running[index]) == .refreshed)
    }
}
