import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

@Suite(.exclusive) struct VerdictTests {
    @Test func `a token that failed a probe is never reported as valid`() throws {
        let cluster = SimulatedCluster()
        let credential = try #require(cluster.leader.read(.classic)?.credential)
        var context = NodeContext(
            schedule: Schedule(),
            name: NodeName("a"),
            incarnation: 1,
            fingerprint: { _ in credential.fingerprint },
            random: SplitMix64(seed: 1),
            situation: Situation(term: 1, maxCallWindow: .zero),
            view: ClusterView(of: NodeName("a"), members: []),
            now: cluster.leader.now
        )
        var spec = CredentialSpec.classic
        spec.account = credential.account
        var keeper = CredentialKeeper(spec, isAwaited: false, jitter: 0)
        keeper.adopt(credential, context)

        keeper.demand.hasReport = true
        keeper.probe(&context)
        keeper.handleProbeOutcome(.dead(errcode: 40001), &context)
        // The node briefly becomes a follower, and reads a record in which the token is not marked as dead.
        keeper.liveness.adoptLeaderStatus(isDead: false)

        let report = RefreshRequest(credentialID: .classic, reason: .report(credential.fingerprint))
        #expect(keeper.response(to: report, since: context.now, isForwarded: true, context) == nil)
    }
}
