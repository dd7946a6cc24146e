import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests what operators and callers are told when a node loses Redis, or Redis rejects its writes.
@Suite(.exclusive) struct StoreAlarmTests {
    private let outage = ["redis-unreachable", "classic-expiring"]
    private let warning = ["node-cannot-reach-redis"]

    @Test(arguments: [true, false])
    func `the only node that has lost Redis raises one warning`(wasLeader: Bool) {
        let cluster = SimulatedCluster()
        let cutOff = wasLeader ? cluster.leader : cluster.follower
        cutOff.redisUnreachableUntil = .infinity
        cluster.run(for: 10)

        cluster.run(for: 120, every: 1) { #expect(cluster.alarms.map(\.rawValue) == warning) }
    }

    @Test func `a node without Redis raises nothing critical while its peers renew the token`() {
        let cluster = SimulatedCluster()
        cluster.follower.redisUnreachableUntil = .infinity
        cluster.run(for: 10)

        cluster.run(for: 2 * 7200, every: 10) { #expect(cluster.alarms.map(\.rawValue) == warning) }
    }

    @Test func `a node without Redis announces the deadline once no peer has renewed the token`() {
        let cluster = SimulatedCluster()
        let cutOff = cluster.follower
        cutOff.redisUnreachableUntil = .infinity
        for peer in cluster.running where peer !== cutOff {
            peer.weChatFailure = .timeout
        }

        cluster.run(for: 0.58 * 7200)
        #expect(cutOff.alarmNames == warning)

        cluster.run(for: 0.03 * 7200)
        #expect(cutOff.alarmNames == warning + ["classic-expiring"])
    }

    @Test func `a node that keeps losing Redis for a moment reports no outage`() {
        let cluster = SimulatedCluster()
        let flapping = cluster.follower
        cluster.run(for: 10, every: 2) { flapping.redisUnreachableUntil = cluster.world.now + 1 }

        var seen: Set<String> = []
        for _ in 1...30 {
            flapping.redisUnreachableUntil = cluster.world.now + 1
            cluster.run(for: 2, every: 0.1) { seen.formUnion(flapping.alarmNames) }
        }
        #expect(seen == Set(warning))
    }

    @Test func `a node that loses Redis again within a minute reports no outage`() {
        let cluster = SimulatedCluster()
        let flapping = cluster.follower
        flapping.redisUnreachableUntil = cluster.world.now + 10
        cluster.run(for: 60)

        var seen: Set<String> = []
        flapping.redisUnreachableUntil = cluster.world.now + 10
        cluster.run(for: 20, every: 0.1) { seen.formUnion(flapping.alarmNames) }
        #expect(seen == Set(warning))
    }

    @Test func `a node that has lost Redis and its peers reports an outage`() {
        let cluster = SimulatedCluster()
        let cutOff = cluster.follower
        cutOff.redisUnreachableUntil = .infinity
        cluster.run(for: 30)

        cutOff.peersUnreachableUntil = .infinity
        cluster.run(for: 5)
        #expect(cutOff.alarmNames == outage)
    }

    @Test func `an outage replaces the warning`() {
        let cluster = SimulatedCluster()
        let cutOff = cluster.follower
        cutOff.redisUnreachableUntil = .infinity
        cluster.run(for: 30)

        cluster.world.redis.isOffline = true
        #expect(cluster.time { cutOff.alarmNames == outage } < 3)
    }

    @Test(arguments: [10.0, 40.0])
    func `no node says that others are working when Redis fails for all, however often`(period: Double) {
        let cluster = SimulatedCluster()

        var seen: Set<String> = []
        for _ in 1...20 {
            cluster.world.redis.downUntil = cluster.world.now + 5
            cluster.run(for: period, every: 0.1) { seen.formUnion(cluster.alarms.map(\.rawValue)) }
        }
        #expect(seen.isSuperset(of: outage))
        #expect(seen.isDisjoint(with: warning))
    }

    // MARK: Rejected announcements

    @Test func `a rejection of one second fails no report`() {
        let cluster = SimulatedCluster()
        cluster.world.weChat.revoke(.classic)
        cluster.world.redis.outOfMemoryUntil = cluster.world.now + 1.2

        #expect(cluster.reportCurrentToken() == .refreshed)
        #expect(cluster.failedFetches == 0)
    }

    @Test func `a rejection of one second fails no forced refresh, and leaves no alarm`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.outOfMemoryUntil = cluster.world.now + 1

        #expect(cluster.refresh(.forced) == .refreshed)
        cluster.run(for: 10)
        #expect(cluster.alarms == [])
    }

    @Test func `a retry does not wait for the call that a rejected announcement has left open`() {
        let cluster = SimulatedCluster()
        let start = cluster.world.now
        cluster.world.redis.failsHalfwayUntil = start + 1

        #expect(cluster.refresh(.forced) == .refreshed)
        #expect(cluster.world.now - start < 2)
    }

    @Test func `the first rejection is already the token's last failure`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.outOfMemoryUntil = .infinity

        cluster.leader.forceRefresh()
        cluster.run(for: 0.2)

        #expect(cluster.leader.unhealthy.first?.lastFailure?.reason == .announcementRejected(.redis(.outOfMemory)))
    }

    @Test(arguments: [false, true])
    func `a caller gets the error once the rejection has lasted for 1.5 s`(hasFailedBefore: Bool) {
        let cluster = SimulatedCluster()
        if hasFailedBefore {
            cluster.leader.failingFetches[.classic] = .notSent(.errorPage)
            _ = cluster.refresh(.forced)
            cluster.run(for: 10)
        }
        cluster.world.redis.outOfMemoryUntil = .infinity
        let start = cluster.world.now

        #expect(cluster.refresh(.forced) == .unreachable)
        #expect((1.5...2.5).contains(cluster.world.now - start))
    }

    @Test func `a long lease does not delay the error`() {
        let cluster = SimulatedCluster(schedules: Array(repeating: Schedule(ttl: .seconds(30)), count: 3))
        cluster.world.redis.failsHalfwayUntil = .infinity
        let start = cluster.world.now

        #expect(cluster.refresh(.forced) == .unreachable)
        #expect(cluster.world.now - start < 2.5)
    }

    @Test func `reports of a live token do not delay the error`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.failsHalfwayUntil = .infinity
        let leader = cluster.leader
        let report = RefreshRequest(credentialID: .classic, reason: .report(cluster.token()))

        leader.forceRefresh()
        cluster.run(for: 1)
        leader.requestRefresh(report)
        cluster.run(for: 1.2)

        #expect(cluster.probes == 1)
        #expect(cluster.failedFetches == 1)
    }

    @Test func `announcements that time out between rejections do not keep the lease from moving`() {
        let cluster = SimulatedCluster()
        let leader = cluster.leader
        leader.lostWrites = [.begin]
        cluster.world.weChat.revoke(.classic)
        leader.requestRefresh(RefreshRequest(credentialID: .classic, reason: .report(cluster.token())))

        cluster.run(for: 10, every: 1.25) {
            cluster.world.redis.failsHalfwayUntil = leader.isLeader ? cluster.world.now + 0.6 : 0
        }
        #expect(cluster.serves())
    }

    @Test func `a rejection of one second fails nothing, although a longer one failed earlier`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.failsHalfwayUntil = cluster.world.now + 3
        #expect(cluster.refresh(.forced) == .unreachable)
        cluster.run(for: 11)

        cluster.world.redis.failsHalfwayUntil = cluster.world.now + 1
        #expect(cluster.refresh(.forced) == .refreshed)
    }

    @Test func `the alarm about a rejected announcement ends when the fetch fails for another reason`() {
        let cluster = SimulatedCluster()
        cluster.world.weChat.revoke(.classic)
        cluster.world.redis.outOfMemoryUntil = cluster.world.now + 30
        _ = cluster.reportCurrentToken()
        cluster.runUntil { cluster.running.allSatisfy { $0.alarmNames.contains("redis-rejecting") } }

        let quota = FetchFailure(rejectedWith: WeChatError(.quotaExhausted, errcode: 45009))
        for node in cluster.running {
            node.failingFetches[.classic] = .rejected(Rejection(failure: quota, reaction: .slowly))
        }
        cluster.runUntil { cluster.world.now > cluster.world.redis.outOfMemoryUntil }

        #expect(cluster.time { !cluster.alarms.contains(.storeRejecting) } < 10)
    }

    /// A store that rejects `begin` may also reject the write that would record this failure.
    @Test(arguments: [true, false])
    func `the alarm about a rejected announcement outlasts a handover`(isFailureStored: Bool) {
        let cluster = SimulatedCluster()
        let firstLeader = cluster.leader
        let rejected = FetchFailure(.announcementRejected(.redis(.noPermission)))
        for node in cluster.running {
            node.failingFetches[.classic] = .notSent(rejected)
            node.lostWrites = isFailureStored ? [] : [.put]
        }
        // The token falls due after 54 minutes at the earliest.
        cluster.run(for: 3200)
        cluster.runUntil { !firstLeader.isLeader }

        cluster.run(for: 60, every: 1) { #expect(firstLeader.alarmNames.contains("redis-rejecting")) }

        for node in cluster.running {
            node.failingFetches = [:]
            node.lostWrites = []
        }
        #expect(cluster.time { !cluster.alarms.contains(.storeRejecting) } < 10)
    }

    @Test func `a disk error counts at once, even right after a timeout`() {
        let diskError = FetchFailure(.announcementRejected(.systemError(Excerpt("Input/output error"))))
        var retry = Retry()
        retry.recordFailedAnnouncement(FetchFailure(.lateAnnouncement), at: .origin)
        #expect(retry.isRetryingAnnouncement)

        retry.recordFailedAnnouncement(diskError, at: .origin + .seconds(1))
        #expect(retry.lastFailure == diskError)
        #expect(!retry.isRetryingAnnouncement)
    }
}

extension SimulatedNode {
    fileprivate var alarmNames: [String] { snapshot.alarms(at: now).map(\.kind.rawValue) }
}
