import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests that a leader never responds with an older token than the requesting node holds.
///
/// After a Redis outage, a follower may hold a token that the leader has never seen. See `RefreshRequest.held`. Random
/// worlds reach these cases only a few times in 200,000, so the steps are scripted.
struct HeldTokenTests {
    private var keeper = CredentialKeeper(.stable, isAwaited: false, jitter: 0)
    private var context = NodeContext(
        schedule: Schedule(),
        name: NodeName("a"),
        incarnation: 1,
        fingerprint: { Fingerprint($0.secret) },
        random: SplitMix64(seed: 1),
        situation: Situation(term: 1, maxCallWindow: .zero),
        view: ClusterView(of: NodeName("a"), members: []),
        now: .seconds(100)
    )
    private let requestedAt = Instant.seconds(99)

    @Test mutating func `a forced refresh is not satisfied by a token that may be older than the sender's`() {
        adopt("older")

        #expect(grantedToken(for: .forced, holding: "older") == "older")
        #expect(grantedToken(for: .forced, holding: "newer") == nil)
    }

    @Test mutating func `a discarded result does not show that the leader's token is the newest`() {
        fetch("newer", whileAdopting: "older")

        #expect(grantedToken(for: .renewal, holding: "older") == "older")
        #expect(grantedToken(for: .renewal, holding: "newer") == nil)
    }

    @Test mutating func `the leader responds once WeChat has confirmed its token`() {
        fetch("newest", whileAdopting: "newest")

        #expect(grantedToken(for: .forced, holding: "newer") == "newest")
    }

    /// Adopts a provisional token, as if another node had sent the result of a forced refresh.
    private mutating func adopt(_ token: String) {
        let credential = Credential(
            version: nil,
            epoch: 1,
            token: Token(token),
            fingerprint: Fingerprint(token),
            earlier: [],
            lifetime: .seconds(7200),
            fetchedAt: context.now,
            expiresAt: context.now + .seconds(7200),
            tokenType: .stable,
            account: keeper.spec.account,
            cause: .forced
        )
        keeper.adopt(credential, context)
    }

    /// Gets `result` from WeChat, and `other` from a node while the call is in flight.
    private mutating func fetch(_ result: String, whileAdopting other: String) {
        keeper.fetch(because: .due, &context)
        context.now = .seconds(101)
        adopt(other)
        keeper.handleCallOutcome(.issued(token: Token(result), lifetime: .seconds(7200)), &context)
    }

    private func grantedToken(for reason: RefreshRequest.Reason, holding held: String) -> String? {
        let request = RefreshRequest(credentialID: .stable, reason: reason, held: Fingerprint(held))
        let response = keeper.response(to: request, since: requestedAt, isForwarded: true, context)
        guard case .token(let grant) = response else { return nil }
        return grant.credential.token.secret
    }
}
