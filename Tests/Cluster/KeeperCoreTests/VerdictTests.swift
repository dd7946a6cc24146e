import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

@Suite(.exclusive) struct VerdictTests {
    private let credential: Credential
    private var context: NodeContext
    private var keeper: CredentialKeeper

    /// Sets up a leader that is checking a reported token.
    init() throws {
        let cluster = SimulatedCluster()
        credential = try #require(cluster.leader.read(.classic)?.credential)
        context = NodeContext(
            schedule: Schedule(),
            name: NodeName("a"),
            incarnation: 1,
            fingerprint: { Fingerprint($0.secret) },
            random: SplitMix64(seed: 1),
            situation: Situation(term: 1, maxCallWindow: .zero),
            view: ClusterView(of: NodeName("a"), members: []),
            now: cluster.leader.now
        )
        var spec = CredentialSpec.classic
        spec.account = credential.account
        keeper = CredentialKeeper(spec, isAwaited: false, jitter: 0)
        keeper.adopt(credential, context)
        keeper.demand.hasReport = true
        keeper.probe(&context)
    }

    @Test mutating func `a token that failed a probe is never reported as valid`() {
        keeper.handleProbeOutcome(.dead(errcode: 40001), &context)
        // The node briefly becomes a follower, and reads a record in which the token is not marked as dead.
        keeper.liveness.adoptLeaderStatus(isDead: false)

        let report = RefreshRequest(credentialID: .classic, reason: .report(credential.fingerprint))
        #expect(keeper.response(to: report, since: context.now, isForwarded: true, context) == nil)
    }

    @Test mutating func `a peer's response to force_refresh does not settle an unchecked report`() {
        keeper.handleProbeOutcome(.inconclusive(.timeout), &context)
        let peer = NodeStatus(name: NodeName("b"), incarnation: 2, address: "b")
        let suspicion = RefreshRequest(credentialID: .classic, reason: .suspicion(credential.fingerprint))
        let forward = keeper.forward(suspicion, to: peer, &context)

        let grant = RefreshResponse.Grant(
            credential: credential,
            time: context.now,
            isRefreshed: false,
            isStillValid: true
        )
        keeper.handleResponse(to: forward, .token(grant), context)
        #expect(keeper.turnFailure(context) == .check)
    }
}
