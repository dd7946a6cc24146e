import Basics
import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

@Suite(.exclusive) struct DeadTokenTests {
    private static let wrongSecret = Rejection(
        failure: FetchFailure(rejectedWith: WeChatError(.wrongSecret, errcode: 40125)),
        reaction: .stop
    )

    @Test func `a revoked stable token is replaced within ten seconds`() {
        let cluster = SimulatedCluster([.stable])
        cluster.world.weChat.revoke(.stable)

        #expect(cluster.time { cluster.serves(.stable) } < 10.5)
    }

    @Test func `a follower promises a second for a dead token that cannot be replaced yet`() {
        let cluster = SimulatedCluster()
        repeat {
            cluster.world.weChat.revoke(.classic)
            cluster.run(for: 3)
        } while cluster.reportCurrentToken(at: cluster.leader) == .refreshed
        cluster.run(for: 1.5)

        #expect(!cluster.serves())
        #expect(cluster.running.map { $0.expiresIn(.classic) } == [1, 1, 1])
    }

    @Test func `the alarm about a classic app's secret lasts until a secret is accepted`() {
        let cluster = SimulatedCluster()
        cluster.run(for: 120)
        cluster.world.weChat.rejection = Self.wrongSecret
        #expect(cluster.refresh(.forced) == .rejected(errcode: 40125))

        cluster.run(for: 1200, every: 20) {
            #expect(!cluster.leader.unhealthy.isEmpty)
        }

        let rotations = cluster.world.weChat.rotations
        cluster.world.weChat.rejection = nil
        for node in cluster.running {
            node.deliver(.configured([CredentialSpec.classic].apps))
        }
        #expect(cluster.time { cluster.isHealthy } < 3)
        #expect(cluster.world.weChat.rotations == rotations)
    }

    @Test(arguments: [10, 300], [1.0, 5, 70])
    func `a corrected secret ends the alarm at once after a change of leader`(watch: Int, delay: Double) {
        let schedule = Schedule(watch: .seconds(watch))
        let cluster = SimulatedCluster([.stable], schedules: Array(repeating: schedule, count: 3))
        cluster.world.weChat.rejection = Self.wrongSecret
        cluster.runUntil { cluster.running.allSatisfy { !$0.unhealthy.isEmpty } }
        cluster.leader.deliver(.stepDown)
        cluster.run(for: delay)
        #expect(!cluster.alarms.isEmpty)

        cluster.world.weChat.rejection = nil
        for node in cluster.running {
            node.deliver(.configured([CredentialSpec.stable].apps))
        }

        #expect(cluster.time { cluster.alarms.isEmpty } < 3)
    }

    @Test func `the checks of many apps are spread out, and their real interval is known`() {
        let specs = (1000..<2500).map { CredentialSpec.token(of: "wx\($0)", .stable) }
        let cluster = SimulatedCluster(specs, schedules: [Schedule(watch: .seconds(5))], settles: false)
        cluster.run(for: 100)

        let later = cluster.calls.map(\.time).filter { $0 > 20 }
        let busiestSecond = Dictionary(grouping: later) { Int($0) }.values.map(\.count).max() ?? 0
        #expect((50...90).contains(busiestSecond))
        #expect(cluster.leader.snapshot.node.stretchedWatch == .seconds(30))
    }

    @Test func `the checks of 300 apps come in two batches a second`() {
        let specs = (1000..<1300).map { CredentialSpec.token(of: "wx\($0)", .stable) }
        let cluster = SimulatedCluster(specs, schedules: [Schedule()], settles: false)
        cluster.run(for: 60)

        let times = cluster.calls.map(\.time).filter { (30..<50).contains($0) }.sorted()
        let pauseCount = zip(times, times.dropFirst()).count { $1 - $0 > 0.25 }
        #expect(times.count >= 550)
        #expect((38...40).contains(pauseCount))
    }
}
