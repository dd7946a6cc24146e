import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

@Suite(.exclusive) struct ClockJumpTests {
    @Test(arguments: [1, 3])
    func `credentials that expired during a pause are replaced at once, without an alarm`(nodes: Int) {
        let schedules = Array(repeating: Schedule(), count: nodes)
        let cluster = SimulatedCluster([.classic, .stable, .wecom], schedules: schedules)
        let ids: [CredentialID] = [.classic, .stable, .wecom]
        for id in ids {
            cluster.world.weChat.revoke(id)
        }
        cluster.world.redis.clockOffset += 10_000

        cluster.run(for: 2)

        #expect(ids.allSatisfy(cluster.serves))
        #expect(cluster.alarms == [])
    }

    @Test(arguments: [-10_000, 600, 10_000])
    func `setting the clock causes a check, but no rotation`(seconds: Int) {
        let cluster = SimulatedCluster()
        cluster.leader.deliver(.clockJumped(by: .seconds(seconds)))

        cluster.run(for: 10)

        #expect(cluster.probes == 1)
        #expect(cluster.rotations == [])
    }

    @Test func `a classic token that survived a pause is renewed before it really expires`() {
        let cluster = SimulatedCluster(schedules: [Schedule()])
        cluster.leader.deliver(.clockJumped(by: .seconds(7000)))
        cluster.world.redis.clockOffset += 7000

        let wait = cluster.time { !cluster.rotations.isEmpty }

        #expect((100...180).contains(wait))
    }

    @Test func `a paused follower corrects the time that its token has left`() {
        let cluster = SimulatedCluster()
        let follower = cluster.follower

        follower.pause(for: 100)
        cluster.run(for: 2)

        #expect(abs(follower.expiresIn(.classic) - cluster.leader.expiresIn(.classic)) < 5)
    }
}
