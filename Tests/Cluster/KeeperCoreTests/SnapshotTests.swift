import Basics
import KeeperConfiguration
import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests the state that leaders and followers expose to clients.
@Suite(.exclusive) struct SnapshotTests {
    @Test func `a follower knows when the leader will retry`() throws {
        let cluster = SimulatedCluster([.stable], settles: false)
        cluster.world.weChat.rejection = Rejection(errcode: 45009, .pause(for: .seconds(3600)))
        cluster.run(for: 100)

        let nextAttempt = try #require(cluster.follower.unhealthy.first?.nextAttempt)
        #expect((.seconds(3495) ... .seconds(3505)).contains(nextAttempt))
    }

    @Test func `a follower knows which node's address was rejected`() {
        let cluster = SimulatedCluster([.stable], settles: false)
        for node in cluster.world.nodes {
            node.weChatFailure = .addressRejected
        }
        cluster.run(for: 60)

        let failure = cluster.follower.unhealthy.first?.lastFailure
        #expect(failure?.weChatError?.node == cluster.leader.name)
    }

    @Test func `a missing ticket reports the token's fetch failure as its cause`() {
        let cluster = SimulatedCluster([.stable, .stableTicket], settles: false)
        cluster.world.weChat.rejection = Rejection(errcode: 40125, .stop)
        cluster.run(for: 5)

        let node = cluster.follower
        guard case .missing(.fetchFailed(let failure), _) = node.snapshot.read(.stableTicket, at: node.now) else {
            Issue.record("expected a missing ticket with a fetch failure")
            return
        }
        #expect(failure.errcode == 40125)
    }

    @Test func `a new token is not served before it is stored, even if the leader steps down`() {
        let cluster = SimulatedCluster()
        let old = cluster.token()
        var servedDuringWrite: Fingerprint?
        cluster.world.observer = { node, action in
            guard case .send(.store) = action else { return }
            node.after(0) {
                node.handle(.stepDown)
                servedDuringWrite = node.token(.classic)
            }
        }

        cluster.leader.forceRefresh()
        cluster.run(for: 2)

        #expect(servedDuringWrite == old)
        #expect(cluster.token() != old)
    }

    @Test func `an account change withdraws the token even during a write`() {
        let cluster = SimulatedCluster()
        var moved = App(id: CredentialID.classic.app, secret: Secret("secret"), tokenType: .classic)
        moved.baseURL = "https://elsewhere"
        var servesDuringWrite: Bool?
        cluster.world.observer = { node, action in
            guard case .send(.store) = action else { return }
            node.after(0) {
                node.handle(.configured([moved].compactMap(\.spec)))
                servesDuringWrite = node.read(.classic) != nil
                node.kill()
            }
        }

        cluster.leader.forceRefresh()
        cluster.runUntil { servesDuringWrite != nil }

        #expect(servesDuringWrite == false)
    }

    @Test func `a replaced token belongs to its app until the overlap ends`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        let old = cluster.token()
        #expect(cluster.refresh(.forced) == .refreshed)

        cluster.run(for: 290)
        #expect(node.snapshot.owner(of: old, overlap: node.schedule.overlap, at: node.now) == CredentialID.classic.app)

        cluster.run(for: 20)
        #expect(node.snapshot.owner(of: old, overlap: node.schedule.overlap, at: node.now) == nil)
    }

    @Test func `fetching the same token again does not bring back the previous one`() throws {
        let cluster = SimulatedCluster([.stable])
        let node = cluster.follower
        let old = cluster.token(.stable)
        #expect(cluster.refresh(.forced, .stable) == .refreshed)
        cluster.run(for: 400)

        cluster.world.redis.master.records[.stable]?.isInDoubt = true
        cluster.run(for: 20)

        let credential = try #require(node.read(.stable)?.credential)
        #expect(credential.cause == .doubt)
        #expect(node.snapshot.owner(of: old, overlap: node.schedule.overlap, at: node.now) == nil)
    }

    @Test func `a missing token is not blamed on a leader that differs but has the same apps`() {
        let cluster = SimulatedCluster([.stable])
        let reading = readMissingToken(in: cluster, hasLeadersApps: true)
        #expect(reading == .missing(nil, retryAfter: .seconds(1)))
    }

    @Test func `a missing token is blamed on a leader with other apps`() {
        let cluster = SimulatedCluster([.stable])
        let reading = readMissingToken(in: cluster, hasLeadersApps: false)
        let alarm = ClusterAlarm.nodesDiffer(node: cluster.follower.name, peers: [cluster.leader.name])
        #expect(reading == .missing(.alarm(alarm), retryAfter: .seconds(1)))
    }

    @Test func `the rotation count resets after a day without rotations`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        #expect(node.snapshot.status(at: node.now).credentials[0].rotationsToday == 1)
        #expect(node.snapshot.status(at: node.now + Schedule.day).credentials[0].rotationsToday == 0)
    }

    @Test func `a token that a node finds at startup does not count as a rotation`() {
        let cluster = SimulatedCluster()
        let node = cluster.follower
        node.restart()
        cluster.run(for: 5)

        #expect(node.serves(.classic))
        #expect(node.snapshot.status(at: node.now).credentials[0].rotationsToday == 0)
    }

    @Test func `a WeCom token in its grace period is listed and counted as healthy`() throws {
        let cluster = SimulatedCluster([.wecom])
        let node = cluster.follower
        let credential = try #require(node.snapshot.credentials[.wecom]?.credential)

        let status = node.snapshot.status(at: credential.expiresAt + .seconds(1))
        #expect(status.credentials[0].condition == .healthy)
        #expect(status.health.unhealthyAppCount == 0)
    }

    /// Reads the stable token from a follower that doesn't have it, and whose file differs from the leader's.
    private func readMissingToken(in cluster: SimulatedCluster, hasLeadersApps: Bool) -> TokenReading {
        let node = cluster.follower
        var snapshot = node.snapshot
        snapshot.upsert(CredentialState(spec: .stable))
        snapshot.node.me.inventoryDigest = Fingerprint("edited")
        if !hasLeadersApps {
            snapshot.node.me.appsDigest = 0
        }
        return snapshot.read(.stable, at: node.now)
    }
}
