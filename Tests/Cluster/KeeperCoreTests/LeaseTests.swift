import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

@Suite(.exclusive) struct LeaseTests {
    @Test func `a crashed leader is replaced within the TTL plus half a second`() {
        let cluster = SimulatedCluster()
        cluster.leader.kill()

        let takeoverTime = cluster.time { cluster.world.leader != nil }
        #expect((2.5...3.5).contains(takeoverTime))

        cluster.run(for: 10)
        #expect(cluster.calls.isEmpty)
        #expect(cluster.probes == 1)
        #expect(cluster.alarms == [])
    }

    @Test func `a leader that gets no replies from Redis is replaced within five seconds`() {
        let cluster = SimulatedCluster()
        cluster.leader.dropsRepliesUntil = .infinity

        #expect((3...5).contains(cluster.time { cluster.takeovers == 1 }))
        cluster.run(for: 60)
        #expect(cluster.takeovers == 1)
        #expect(cluster.calls.isEmpty)
    }

    @Test(arguments: [1, 3], [true, false])
    func `there is a leader within a second after a Redis outage`(nodeCount: Int, losesData: Bool) {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(), count: nodeCount))
        cluster.world.redis.isOffline = true
        cluster.run(for: 30)
        if losesData {
            cluster.world.redis.wipe()
        }

        cluster.world.redis.isOffline = false
        #expect(cluster.time { cluster.world.leader != nil } < 1)
        cluster.run(for: 30)
        #expect(cluster.rotations.isEmpty)
    }

    @Test func `a leader that shuts down hands over immediately and finishes its call`() {
        let cluster = SimulatedCluster()
        let old = cluster.leader
        old.forceRefresh()
        cluster.runUntil { !cluster.calls.isEmpty }

        old.deliver(.leave)
        #expect(cluster.time { cluster.takeovers == 1 } < 0.05)
        #expect(cluster.time { !old.isRunning } < 1)

        cluster.run(for: 30)
        #expect(cluster.isHealthy)
        #expect(cluster.rotations.count == 1)
        #expect(cluster.alarms.isEmpty)
    }

    @Test func `a leader that steps down releases the lease without waiting for a reply`() {
        let cluster = SimulatedCluster()
        cluster.leader.dropsRepliesUntil = .infinity
        cluster.leader.deliver(.stepDown)

        #expect(cluster.time { cluster.takeovers == 1 } < 1)
    }

    @Test func `a leader that steps down retakes the lease if no other node does`() {
        let cluster = SimulatedCluster(schedules: [Schedule(ttl: .seconds(300))])
        cluster.leader.deliver(.stepDown)
        #expect((2...4).contains(cluster.time { cluster.takeovers == 1 }))
    }

    @Test(arguments: [true, false])
    func `losing the leader during a call costs one extra rotation, even if it returns`(isFrozen: Bool) {
        let cluster = SimulatedCluster()
        let world = cluster.world
        let old = cluster.leader
        world.weChat.dropsResponses = isFrozen
        old.forceRefresh()
        cluster.runUntil { !world.weChat.callsInFlight.isEmpty }

        if isFrozen {
            old.frozenUntil = world.now + 15
        } else {
            old.isolatedUntil = world.now + 15
        }
        cluster.run(for: 1)
        world.weChat.dropsResponses = false

        cluster.run(for: 100)
        #expect(cluster.rotations.count == 2)
        #expect(cluster.isHealthy)
    }

    @Test func `a forced refresh is not repeated when the lease moves during its call`() {
        let cluster = SimulatedCluster()
        let old = cluster.leader
        cluster.world.weChat.rejection = Rejection(errcode: 40125, .stop)
        cluster.world.onRotatingCall = { old.deliver(.stepDown) }

        old.forceRefresh()
        cluster.run(for: 20)
        #expect(cluster.takeovers == 1)
        #expect(cluster.calls.count == 1)
    }

    @Test func `the leader keeps the lease when Redis evicts it`() {
        let cluster = SimulatedCluster()
        cluster.run(for: 60, every: 0.9) { cluster.world.redis.wipe() }
        #expect(cluster.takeovers == 0)
        #expect(cluster.calls.isEmpty)
    }

    @Test func `a forged heartbeat does not renew a dead node's lease`() {
        let cluster = SimulatedCluster()
        cluster.leader.kill()
        cluster.run(for: 30, every: 1) { cluster.world.redis.master.lease.leaseBeat.beat += 1 }
        #expect(cluster.takeovers == 1)
    }

    @Test func `nodes with different TTLs do not steal the lease from each other`() {
        let cluster = SimulatedCluster(schedules: [Schedule(ttl: .seconds(300)), Schedule(ttl: .seconds(2))])
        let longTTLNode = cluster.world.nodes[0]
        let shortTTLNode = cluster.world.nodes[1]

        shortTTLNode.deliver(.stepDown)
        cluster.run(for: 60)
        #expect(longTTLNode.isLeader)
        #expect(cluster.takeovers <= 1)
    }

    @Test(arguments: [FetchFailure.addressRejected, .timeout])
    func `a leader that cannot fetch from WeChat steps down`(failure: FetchFailure) {
        let cluster = SimulatedCluster()
        let first = cluster.token()
        cluster.leader.weChatFailure = failure

        cluster.run(for: 4100)
        #expect(cluster.token() != first)
        #expect(cluster.takeovers == 1)
    }

    @Test func `a node whose apps differ from the leader's stays ready`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        node.credentials = [.classic, .stable]

        node.deliver(.configured(node.credentials.apps))
        cluster.run(for: 1)
        #expect(node.health.isReady)

        node.restart()
        #expect(cluster.time { node.health.isReady } < 1)
    }
}
