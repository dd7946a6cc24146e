import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests whether a node that loses Redis reports an outage, or a problem of its own.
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

    @Test func `no node says that others are working when Redis fails for all, however often`() {
        let cluster = SimulatedCluster()

        var seen: Set<String> = []
        for _ in 1...20 {
            cluster.world.redis.downUntil = cluster.world.now + 5
            cluster.run(for: 10, every: 0.1) { seen.formUnion(cluster.alarms.map(\.rawValue)) }
        }
        #expect(seen.isSuperset(of: outage))
        #expect(seen.isDisjoint(with: warning))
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
}

extension SimulatedNode {
    fileprivate var alarmNames: [String] { snapshot.alarms(at: now).map(\.kind.rawValue) }
}
