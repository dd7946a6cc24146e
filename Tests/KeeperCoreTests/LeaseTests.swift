import Testing

@testable import ClusterSimulation
@testable import KeeperCore

struct LeaseTests {
    @Test func aLostMachineIsReplacedWithinTheTTLAndHalfASecond() {
        let cluster = Cluster()
        cluster.leader.kill()
        #expect((2.5...3.5).contains(cluster.time { cluster.world.leader != nil }))
        cluster.world.run(for: 10)
        #expect(cluster.calls.isEmpty && cluster.probes == 1)
        #expect(cluster.alarms == [.nodeMissing])
    }

    @Test func aLeavingLeaderHandsOverAtOnceAndFinishesItsCall() {
        let cluster = Cluster()
        let old = cluster.leader
        old.ask(RefreshRequest(credentialID: CredentialSpec.classic.id, reason: .forced)) { _ in }
        cluster.time { !cluster.calls.isEmpty }
        old.deliver(.leave)
        #expect(cluster.time { cluster.terms == 1 } < 0.05)
        #expect(cluster.time { !old.isRunning } < 1)
        cluster.world.run(for: 30)
        #expect(cluster.running.allSatisfy { $0.isHealthy })
        #expect(cluster.rotations.count == 1 && cluster.alarms.isEmpty)
    }

    @Test func aLeaderThatStepsDownInVainLeadsAgainSoon() {
        let cluster = Cluster(schedules: [Schedule(ttl: .seconds(300))])
        cluster.leader.deliver(.stepDown)
        #expect((2...4).contains(cluster.time { cluster.terms == 1 }))
    }

    @Test(arguments: [true, false]) func aLeaderLostDuringACallCostsOneRepairEvenIfItReturns(isFrozen: Bool) {
        let cluster = Cluster()
        let (old, world) = (cluster.leader, cluster.world)
        world.weChat.isMute = isFrozen
        old.ask(RefreshRequest(credentialID: CredentialSpec.classic.id, reason: .forced)) { _ in }
        cluster.time { !world.weChat.callsUnderWay.isEmpty }
        if isFrozen { old.frozenUntil = world.now + 15 } else { old.cutOffUntil = world.now + 15 }
        world.run(for: 1)
        world.weChat.isMute = false
        world.run(for: 100)
        #expect(cluster.rotations.count == 2 && cluster.running.allSatisfy { $0.isHealthy })
    }

    @Test func anOrderIsNotRepeatedWhenTheLeaseMovesDuringItsCall() {
        let cluster = Cluster()
        cluster.world.weChat.refusal = Refusal(errcode: 40125, .stop)
        cluster.world.onRotatingCall = { [leader = cluster.leader] in leader.deliver(.stepDown) }
        cluster.leader.ask(RefreshRequest(credentialID: CredentialSpec.classic.id, reason: .forced)) { _ in }
        cluster.world.run(for: 20)
        #expect(cluster.terms == 1 && cluster.calls.count == 1)
    }

    @Test func anEvictedLeaseStaysWithItsHolder() {
        let cluster = Cluster()
        cluster.run(for: 60, every: 0.9) { cluster.world.redis.wipe() }
        #expect(cluster.terms == 0 && cluster.calls.isEmpty)
    }

    @Test func aForgedBeatDoesNotRenewADeadNodesLease() {
        let cluster = Cluster()
        cluster.leader.kill()
        cluster.run(for: 30, every: 1) { cluster.world.redis.master.lease.heartbeat.beat += 1 }
        #expect(cluster.terms == 1)
    }

    @Test func nodesWithDifferentLeasesLeaveEachOtherAlone() {
        let cluster = Cluster(schedules: [300, 2].map { Schedule(ttl: .seconds($0)) })
        cluster.world.nodes[1].deliver(.stepDown)
        cluster.world.run(for: 60)
        #expect(cluster.world.nodes[0].isLeader && cluster.terms <= 1)
    }

    @Test(arguments: [FetchFailure.addressRejected, .timeout]) func aLeaderThatWeChatDoesNotServeGivesWay(
        obstacle: FetchFailure
    ) {
        let cluster = Cluster()
        let first = cluster.token()
        cluster.leader.obstacle = obstacle
        cluster.world.run(for: 4100)
        #expect(cluster.token() != first && cluster.terms == 1)
    }

    @Test func theLeaseDoesNotCircleWhenWeChatRefusesEveryNode() {
        let cluster = Cluster(settles: false)
        for node in cluster.world.nodes { node.obstacle = .addressRejected }
        cluster.world.run(for: 2000)
        #expect(cluster.terms == 3 && cluster.alarms.contains(.failing))
    }

    @Test func aNodeWithOtherAppsStaysReady() {
        let cluster = Cluster()
        let node = cluster.follower
        node.deliver(.configured([CredentialSpec.classic, .stable].grouped))
        cluster.world.run(for: 1)
        #expect(node.health.isReady)
        node.kill()
        node.apps = [.classic, .stable]
        node.start()
        #expect(cluster.time { node.health.isReady } < 1)
    }
}
