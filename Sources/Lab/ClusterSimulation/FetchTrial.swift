import Basics
import KeeperCore

/// Checks that a cluster gets every token and ticket that one of its nodes can fetch.
///
/// Each app's fetches fail at a random set of nodes, in ways that the health checks need not notice. So some apps need
/// different nodes, and some cannot be fetched at all.
struct FetchTrial {
    /// How long each failing node may delay a token, in seconds.
    private static let turnLimit = 30.0
    /// Enough time for a check and a fetch, even if that has to wait for an open call.
    private static let fetchTime = 10.0
    /// A token is due 100 s before it expires, so that three nodes can fail first.
    private static let shortLifetime = 220.0
    private static let overlap = Duration.seconds(105)

    let world: World
    private let tokens: [CredentialSpec] = [.classic, .otherClassic, .stable, .wecom]
    private let ticket = CredentialSpec.stableTicket

    init(seed: UInt64, without omittedRule: Rule?) {
        var random = SplitMix64(seed: seed)
        var schedule = Schedule(overlap: Self.overlap)
        schedule.omittedRule = omittedRule
        world = World(
            seed: random.next(),
            credentials: tokens + [ticket],
            schedules: Array(repeating: schedule, count: random.pick([2, 3, 3, 3, 4])),
            lifetime: random.nextUnit() < 0.05 ? Self.shortLifetime : 7200
        )
    }

    /// Runs the trial and returns the number of faults injected.
    func run() -> Int {
        world.settle(within: Self.fetchTime)
        // The connectivity check also fails if just one of its two hosts is unreachable.
        let connectivityFailureRate = world.pick([0, 0, 0.5, 1])
        for node in world.nodes {
            node.failsConnectivityCheck = world.chance(connectivityFailureRate)
        }

        if world.weChat.lifetime == Self.shortLifetime {
            expectRenewals()
        } else {
            expectRepairs()
        }
        return world.nodes.map(\.failingFetches.count).reduce(0, +)
    }

    /// No read of a token fails while they become due, and the cluster can still get the ticket afterwards.
    private func expectRenewals() {
        let fetchable = tokens.filter { breakFetches(of: $0.id) < world.nodes.count }
        // WeCom issues no token before the old one has expired, which leaves no time to take turns.
        let renewable = fetchable.filter { $0 != .wecom }
        let nodesWithoutTicket = breakFetches(of: ticket.id)
        let end = world.now + Self.shortLifetime
        while world.now < end, world.violation == nil {
            world.run(for: 1)
            for token in renewable {
                world.expect(world.nodes.allSatisfy { $0.serves(token.id) }, "\(token.id) expired unnecessarily")
            }
        }

        if nodesWithoutTicket < world.nodes.count, fetchable.contains(.stable) {
            world.awaitService(of: [ticket.id], by: world.nodes, within: timeLimit(failingNodes: nodesWithoutTicket))
        }
    }

    /// Revokes the tokens one after another, and reports each of them once.
    private func expectRepairs() {
        world.redis.isOffline = world.chance(0.2)
        var remaining = tokens.filter { !world.redis.isOffline || $0.tokenType != .classic }
        // Unless they lead to a repair, failed checks move the lease only once a minute.
        let uncheckable = world.pick(tokens)

        while !remaining.isEmpty {
            let token = world.pick(remaining)
            remaining.removeAll { $0 == token }
            if !world.redis.isOffline, world.chance(0.2) {
                world.inject(world.pick([.stepDown, .terminate]), at: world.pick(world.nodes), credential: token.id)
                world.run(for: 10)
            }
            world.run(for: world.between(1, 5))

            let failingCount = breakFetches(of: token.id, andChecks: token == uncheckable)
            let reporter = world.pick(world.nodes)
            revoke(token.id, reportingAt: reporter)
            guard failingCount < world.nodes.count else { continue }

            // Without Redis, the other nodes get the new token only with their next routine check.
            let nodes = world.redis.isOffline ? [reporter] : world.nodes
            world.awaitService(of: [token.id], by: nodes, within: timeLimit(failingNodes: failingCount))
        }
    }

    private func timeLimit(failingNodes: Int) -> Double { Self.fetchTime + Self.turnLimit * Double(failingNodes) }

    private func revoke(_ id: CredentialID, reportingAt node: SimulatedNode) {
        guard let token = node.read(id)?.credential.fingerprint else {
            return world.expect(false, "a read of \(id) failed because of another app")
        }
        world.weChat.revoke(id)
        node.requestRefresh(RefreshRequest(app: id.app, reason: .report(token)))
    }

    /// Makes a token's fetches fail at some nodes, and returns how many those are.
    private func breakFetches(of id: CredentialID, andChecks breaksChecks: Bool = false) -> Int {
        let failing = world.nodes.filter { _ in world.chance(0.6) }
        let failures = id == CredentialSpec.wecom.id ? CallOutcome.failures + [.weComRateLimit] : CallOutcome.failures
        for node in failing {
            node.failingFetches[id] = world.pick(failures)
            node.failingChecks[id] = breaksChecks ? world.pick([.timeout, .errorPage, .addressRejected]) : nil
        }
        return failing.count
    }
}

extension CallOutcome {
    /// The ways in which a fetch can fail at one node but not at another.
    static let failures: [CallOutcome] = [
        .notSent(.timeout),
        .unknown(.timeout),
        .unknown(.errorPage),
        .rejected(Rejection(errcode: -1, .backOff)),
        .rejected(Rejection(failure: .addressRejected, reaction: .slowly)),
        .rejected(Rejection(errcode: 40125, .stop)),
    ]

    /// A 45009 from WeCom's `gettoken`.
    static var weComRateLimit: CallOutcome {
        var error = WeChatError(.rateLimited, errcode: 45009)
        error.mayBePerAddress = true
        return .rejected(Rejection(failure: FetchFailure(rejectedWith: error), reaction: .nextMinute))
    }
}
