import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Redis is lost, or somebody else writes to it.
struct StoreTests {
    @Test func followersRestoreWhatANewLeaderNeverKnew() {
        let cluster = Cluster()
        let (node, token) = (cluster.leader, cluster.token())
        node.kill()
        cluster.world.redis.wipe()
        node.start()
        cluster.world.run(for: 30)
        #expect(node.isLeader && cluster.token() == token && cluster.calls.isEmpty)
    }

    @Test func aDeadTokenFromABackupIsCaughtWhenNoNodeKnowsBetter() {
        let cluster = Cluster(schedules: [Schedule(watch: .zero)])
        let backup = cluster.world.redis.master
        #expect(cluster.ask(.forced) == "refreshed")
        cluster.world.run(for: 400)
        cluster.leader.kill()
        cluster.world.redis.restart(with: backup)
        cluster.leader.start()
        #expect(cluster.time { cluster.serves() } < 7)
    }

    @Test func anIsolatedNodeIsReadyUntilItsTokenDies() {
        let cluster = Cluster()
        let node = cluster.follower
        node.cutOffUntil = .infinity
        cluster.world.run(for: 400)
        #expect(node.health.isReady && node.read(CredentialSpec.classic.id)?.isStale == true)
        cluster.world.weChat.revoke(CredentialSpec.classic.id)
        #expect(cluster.time { !node.health.isReady } < 14)
        node.cutOffUntil = 0
        #expect(cluster.time { node.health.isReady } < 2)
    }

    @Test func aTokenInDoubtIsPromisedOnlyForTheOverlap() {
        let cluster = Cluster()
        cluster.world.weChat.refusal = Refusal(errcode: 45009, .stop)
        cluster.record?.isInDoubt = true
        cluster.world.run(for: 2)
        #expect((260...270).contains(cluster.follower.read(CredentialSpec.classic.id)?.expiresIn ?? 0))
        cluster.world.run(for: 280)
        #expect(cluster.follower.read(CredentialSpec.classic.id)?.isStale == true)
    }

    @Test func forgedDoubtCannotUseUpTheQuotaEvenIfTheLeaseMoves() {
        let cluster = Cluster()
        cluster.run(for: 14_000, every: 7) {
            cluster.record?.isInDoubt = true
            cluster.world.perform(.release(cluster.leader.name))
        }
        let times = cluster.rotations
        #expect(times.count == 200 && zip(times, times.dropFirst()).allSatisfy { $1 - $0 > 59.5 })
        #expect(cluster.running.allSatisfy { $0.health.isReady })
        cluster.world.weChat.revoke(CredentialSpec.classic.id)
        #expect(cluster.ask(.report(cluster.token())) == "refreshed")
        #expect(cluster.ask(.forced) == "refreshed")
    }

    @Test func aRecordThatIsPutBackDuringACallLosesNoRotation() {
        let cluster = Cluster()
        let old = cluster.record
        cluster.leader.ask(RefreshRequest(credentialID: CredentialSpec.classic.id, reason: .forced)) { _ in }
        cluster.time { !cluster.calls.isEmpty }
        cluster.run(for: 0.45, every: 0.001) { cluster.record = old }
        #expect(cluster.time { cluster.running.allSatisfy { $0.isHealthy } } < 3)
    }

    @Test func aStoreTooSlowForAnnouncementsRaisesAnAlarm() {
        let cluster = Cluster()
        cluster.world.redis.replicaLag = 1
        #expect(cluster.ask(.forced) == "timedOut")
        #expect(cluster.calls.isEmpty && cluster.alarms == [.failing])
    }

    @Test func withoutAReplicaNobodyRotatesAndTheOperatorIsTold() {
        let cluster = Cluster()
        cluster.world.redis.oldMaster = cluster.world.redis.master
        cluster.world.redis.oldMastersClients = cluster.running.map(\.name)
        #expect(cluster.ask(.forced) == "unreachable")
        #expect(cluster.calls.isEmpty && cluster.alarms == [.failing])
    }

    @Test(arguments: [.zero, Schedule.day]) func aForgedWindowIsBelievedOnlyWithinBounds(window: Duration) {
        let cluster = Cluster()
        cluster.record?.call = OpenCall(id: 1, window: window)
        #expect((5.8...70).contains(cluster.time { !cluster.calls.isEmpty }))
    }

    @Test func aForgedRecordIsReplacedWithAnAlarm() {
        let cluster = Cluster()
        let version = cluster.record?.version
        cluster.record?.credential = nil
        cluster.record?.version = 1 << 50
        cluster.world.run(for: 10)
        #expect(cluster.record?.credential?.version == version && cluster.calls.isEmpty)
        #expect(Set(cluster.alarms) == [.foreignWriting])
    }

    @Test func aTokenReadWhileRedisClockWasAheadIsNotLost() {
        let cluster = Cluster()
        let node = cluster.follower
        // Otherwise the leader would notice the jump, and store the token again.
        cluster.leader.frozenUntil = cluster.world.now + 1
        cluster.world.redis.clockOffset += 10_000
        node.kill()
        node.start()
        cluster.world.run(for: 0.5)
        cluster.world.redis.clockOffset -= 10_000
        #expect(cluster.time { cluster.serves() } < 3)
    }

    @Test(arguments: [-10_000.0, 10_000]) func aJumpOfRedisClockMovesNoExpiry(jump: Double) {
        let cluster = Cluster()
        cluster.world.run(for: 200)
        cluster.world.redis.clockOffset += jump
        cluster.world.run(for: 2)
        let node = cluster.follower
        node.kill()
        node.start()
        cluster.world.run(for: 1)
        #expect((6970...7000).contains(node.read(CredentialSpec.classic.id)?.expiresIn ?? 0))
    }
}
