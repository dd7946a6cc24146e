import KeeperCore

/// Checks that another node leads and repairs a classic token while one of the lease holder's links stays bad.
///
/// The holder's ticks keep arriving, so its lease does not expire.
struct LinkTrial {
    private enum Fault: CaseIterable {
        case lostReplies, lateReplies
        /// The link is fast enough for ticks, but not for the two round trips of an announcement with Sentinel.
        case slowAnnouncements
        /// Only one kind of write fails.
        case lostBegin, lostStore
        /// Redis works, but no peer can connect to the holder.
        case closedPort
        /// The links to its peers are down in both directions.
        case lostPeers

        /// A cluster of two keeps a leader that its follower cannot reach.
        var minNodes: Int { self == .closedPort || self == .lostPeers ? 3 : 2 }
    }

    /// How long the repair may take, in seconds.
    private static let timeLimit = 20.0

    let world: World
    private let token = CredentialSpec.classic.id
    private let otherToken = CredentialSpec.stable.id

    init(seed: UInt64, without omittedRule: Rule?) {
        var random = SplitMix64(seed: seed)
        var schedule = Schedule()
        schedule.omittedRule = omittedRule
        world = World(
            seed: random.next(),
            credentials: [.classic, .stable],
            schedules: Array(repeating: schedule, count: random.pick([2, 3, 3, 3, 5])),
            lifetime: 7200
        )
    }

    /// Runs the trial and returns the number of faults injected.
    func run() -> Int {
        world.settle(within: 10)
        world.run(for: world.between(0, 15))
        if world.nodes.count > 2, world.chance(0.3) {
            replaceLeader()
        }

        let runningCount = world.nodes.count(where: \.isRunning)
        let fault = world.pick(Fault.allCases.filter { runningCount >= $0.minNodes })
        let holder = world.nodes.first { $0.name == holderName } ?? world.nodes[0]
        inject(fault, at: holder)
        world.run(for: world.pick([0, world.between(0, 10)]))
        expectRepair(despite: fault, at: holder)
        return 1
    }

    /// The node that Redis shows as the holder, which may not know it yet.
    private var holderName: NodeName? { world.redis.master.lease.holder?.name }

    /// Kills the leader, and stops the world as soon as Redis has given the lease to a follower.
    private func replaceLeader() {
        guard let leader = world.leader else { return }
        leader.kill()
        while holderName == leader.name, world.violation == nil {
            world.run(for: 0.0005)
        }
    }

    private func inject(_ fault: Fault, at node: SimulatedNode) {
        switch fault {
        case .lostReplies:
            node.dropsRepliesUntil = .infinity
        case .lateReplies:
            node.redisRoundTrip = world.between(0.55, 0.9)
        case .slowAnnouncements:
            world.redis.replicaLag = world.between(0.001, 0.05)
            node.redisRoundTrip = world.between(0.26, 0.45)
        case .lostBegin:
            node.lostWrites = [.begin]
        case .lostStore:
            node.lostWrites = [.store]
        case .closedPort:
            node.closePort()
        case .lostPeers:
            node.peersUnreachableUntil = .infinity
        }
    }

    /// Revokes the token, and reports it once a second, as callers would.
    private func expectRepair(despite fault: Fault, at faulty: SimulatedNode) {
        let others = world.nodes.filter { $0.isRunning && $0 !== faulty }
        guard let revoked = faulty.read(token)?.credential.fingerprint else {
            return world.expect(false, "a read of \(token) failed because of \(fault)")
        }
        world.weChat.revoke(token)

        var isRepaired: Bool { others.contains(where: \.isLeader) && others.allSatisfy { $0.serves(token) } }
        let end = world.now + Self.timeLimit
        while !isRepaired, world.violation == nil {
            world.pick(others).requestRefresh(RefreshRequest(app: token.app, reason: .report(revoked)))
            world.run(for: 1)
            world.expect(world.now <= end, "no other node repaired \(token) during \(fault) at \(faulty.name)")
            world.expect(others.allSatisfy { $0.serves(otherToken) }, "a read of \(otherToken) failed")
        }
    }
}
