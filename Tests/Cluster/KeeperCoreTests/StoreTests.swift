import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests Redis failures, data loss and tampering.
@Suite(.exclusive) struct StoreTests {
    // MARK: Failures and data loss

    @Test func `followers restore a token that both Redis and the leader have lost`() {
        let cluster = SimulatedCluster()
        let node = cluster.leader
        let token = cluster.token()
        node.kill()
        cluster.world.redis.wipe()
        node.start()

        cluster.run(for: 30)
        #expect(node.isLeader)
        #expect(cluster.token() == token)
        #expect(cluster.calls.isEmpty)
    }

    @Test func `a dead token restored from a backup is detected and replaced`() {
        let cluster = SimulatedCluster(schedules: [Schedule(watch: .zero)])
        let node = cluster.leader
        let backup = cluster.world.redis.master
        #expect(cluster.refresh(.forced) == .refreshed)
        cluster.run(for: 400)

        node.kill()
        cluster.world.redis.restart(with: backup)
        node.start()
        #expect(cluster.time { cluster.serves() } < 7)
    }

    @Test(arguments: [true, false])
    func `a dead leader's call is not forgotten when Redis loses it`(hasSnapshot: Bool) {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(watch: .zero), count: 3))
        let leader = cluster.leader
        let followers = cluster.running.filter { $0 !== leader }
        let snapshot = cluster.world.redis.master

        // Only one follower sees the call, and the other gets to Redis first afterwards.
        followers[0].redisUnreachableUntil = cluster.world.now + 1
        cluster.world.weChat.dropsResponses = true
        leader.forceRefresh()
        cluster.run(for: 1)
        cluster.world.weChat.dropsResponses = false
        followers[1].redisUnreachableUntil = cluster.world.now + 5

        leader.kill()
        if hasSnapshot {
            cluster.world.redis.restart(with: snapshot)
        } else {
            cluster.world.redis.wipe()
        }

        cluster.run(for: 400)
        #expect(cluster.serves())
        #expect(cluster.rotations.count == 2)
    }

    @Test func `a call is not repeated if Redis restarts with its data`() {
        let cluster = SimulatedCluster()
        let old = cluster.world.weChat.newest(.classic)
        cluster.leader.forceRefresh()
        cluster.runUntil { cluster.world.weChat.newest(.classic) != old }
        cluster.world.redis.restart(with: cluster.world.redis.master)

        cluster.run(for: 120)
        #expect(cluster.isHealthy)
        #expect(cluster.rotations.count == 1)
    }

    @Test(arguments: [true, false])
    func `a call is not repeated if Redis loses its result and the leader restores it`(hasSnapshot: Bool) {
        let cluster = SimulatedCluster()
        let snapshot = cluster.world.redis.master
        let leader = cluster.leader
        let followers = cluster.running.filter { $0 !== leader }
        leader.forceRefresh()
        cluster.runUntil { followers.allSatisfy { $0.doubts(.classic) } }

        // The followers miss the result, and get to Redis before the leader does once it has lost its data.
        for follower in followers {
            follower.redisUnreachableUntil = .infinity
        }
        cluster.runUntil { cluster.record?.isMarked == false }
        if hasSnapshot {
            cluster.world.redis.restart(with: snapshot)
        } else {
            cluster.world.redis.wipe()
        }
        leader.redisUnreachableUntil = cluster.world.now + 0.7
        for follower in followers {
            follower.redisUnreachableUntil = 0
        }

        cluster.run(for: 120)
        #expect(cluster.isHealthy)
        #expect(cluster.rotations.count == 1)
    }

    @Test func `a follower does not restore a lost mark over a record that it cannot decrypt`() {
        let cluster = SimulatedCluster()
        cluster.leader.forceRefresh()
        cluster.runUntil { cluster.follower.doubts(.classic) }
        cluster.leader.kill()

        cluster.record?.call = nil
        cluster.record?.credential = nil
        cluster.world.redis.restart(with: cluster.world.redis.master)
        // Longer than `restoreDelay`, but too short for a follower to take the lease.
        cluster.run(for: 1.8)
        #expect(cluster.record?.isForeign == true)
    }

    @Test func `an isolated node is ready until its token dies`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        node.isolatedUntil = .infinity
        cluster.run(for: 400)
        #expect(node.health.isReady)
        #expect(node.read(.classic)?.isStale == true)

        cluster.world.weChat.revoke(.classic)
        #expect(cluster.time { !node.health.isReady } < 14)

        node.isolatedUntil = 0
        #expect(cluster.time { node.health.isReady } < 2)
    }

    @Test func `a store that is too slow to record a call raises an alarm`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.replicaLag = 1

        #expect(cluster.refresh(.forced) == .unreachable)
        #expect(cluster.calls.isEmpty)
        #expect(cluster.alarms == [.failing])
    }

    @Test func `a master without a replica blocks rotations and raises an alarm`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.oldMaster = cluster.world.redis.master
        cluster.world.redis.oldMasterClients = cluster.running.map(\.name)

        #expect(cluster.refresh(.forced) == .unreachable)
        #expect(cluster.calls.isEmpty)
        #expect(cluster.alarms == [.failing])
    }

    @Test func `waiting for a replica never backs off for more than four seconds`() {
        let cluster = SimulatedCluster()
        cluster.record?.isInDoubt = true
        cluster.world.redis.oldMaster = cluster.world.redis.master
        cluster.world.redis.oldMasterClients = cluster.running.map(\.name)
        cluster.run(for: 120)

        var pauses: [Duration] = []
        for case .fetchFailed(let fetch) in cluster.notices {
            pauses.append(fetch.retryAfter)
        }
        #expect(pauses.count > 5)
        #expect(pauses.allSatisfy { $0 <= .seconds(4) })
    }

    // MARK: Forged records

    @Test func `a token in doubt expires within the overlap`() {
        let cluster = SimulatedCluster()
        cluster.world.weChat.rejection = Rejection(errcode: 45009, .stop)
        cluster.record?.isInDoubt = true

        cluster.run(for: 2)
        #expect((260...270).contains(cluster.follower.expiresIn(.classic)))

        cluster.run(for: 280)
        #expect(cluster.follower.read(.classic)?.isStale == true)
    }

    @Test func `a forged in-doubt flag cannot exhaust the quota, even if the leader changes`() {
        let cluster = SimulatedCluster()
        cluster.run(for: 14_000, every: 7) {
            cluster.record?.isInDoubt = true
            cluster.world.perform(.release(cluster.leader.name))
        }

        let times = cluster.rotations
        let pauses = zip(times, times.dropFirst()).map { earlier, later in later - earlier }
        #expect(times.count == 200)
        #expect(pauses.allSatisfy { $0 > 59.5 })
        #expect(cluster.isReady)

        cluster.world.weChat.revoke(.classic)
        #expect(cluster.reportCurrentToken() == .refreshed)
        #expect(cluster.refresh(.forced) == .refreshed)
    }

    @Test func `rolling back the record during a call does not lose the new token`() {
        let cluster = SimulatedCluster()
        let oldRecord = cluster.record
        cluster.leader.forceRefresh()
        cluster.runUntil { !cluster.calls.isEmpty }

        cluster.run(for: 0.45, every: 0.001) { cluster.record = oldRecord }
        #expect(cluster.time { cluster.isHealthy } < 3)
    }

    @Test(arguments: [.zero, Schedule.day])
    func `a forged call window is clamped`(window: Duration) {
        let cluster = SimulatedCluster()
        cluster.record?.call = OpenCall(id: 1, window: window)
        #expect((5.8...70).contains(cluster.time { !cluster.calls.isEmpty }))
    }

    @Test func `a forged record is replaced and raises an alarm`() {
        let cluster = SimulatedCluster()
        let version = cluster.record?.version
        cluster.record?.credential = nil
        cluster.record?.version = 1 << 50

        cluster.run(for: 10)
        #expect(cluster.record?.credential?.version == version)
        #expect(cluster.calls.isEmpty)
        #expect(Set(cluster.alarms) == [.foreignData])
    }

    // MARK: Clock jumps

    @Test func `a token that was read while the Redis clock was ahead is not lost`() {
        let cluster = SimulatedCluster()
        // Otherwise the leader would notice the jump, and store the token again.
        cluster.leader.frozenUntil = cluster.world.now + 1
        cluster.world.redis.clockOffset += 10_000
        cluster.follower.restart()
        cluster.run(for: 0.5)

        cluster.world.redis.clockOffset -= 10_000
        #expect(cluster.time { cluster.serves() } < 3)
    }

    @Test(arguments: [-10_000.0, 10_000])
    func `a Redis clock jump does not change a token's expiry`(jump: Double) {
        let cluster = SimulatedCluster()
        cluster.run(for: 200)
        cluster.world.redis.clockOffset += jump
        cluster.run(for: 2)

        let node = cluster.follower
        node.restart()
        cluster.run(for: 1)
        #expect((3280...3310).contains(node.expiresIn(.classic)))
    }
}
