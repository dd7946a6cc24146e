import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// A simulated cluster with production settings, in which only what a test does goes wrong.
final class Cluster {
    let world: World
    /// What the nodes have done since the cluster settled.
    private(set) var calls: [(time: Double, kind: CallKind, node: NodeName)] = []
    private(set) var probes = 0
    private(set) var notices: [Notice] = []

    init(_ apps: [CredentialSpec] = [.classic], schedules: [Schedule]? = nil, settles: Bool = true) {
        world = World(
            seed: 1,
            credentials: apps,
            schedules: schedules ?? [Schedule(), Schedule(), Schedule()],
            life: 7200
        )
        world.expects.marksOnLostTokens = false
        if settles {
            world.settle(within: 10)
            world.run(for: 10)
        }
        world.observer = { [unowned self] node, action in
            if case .call(let call) = action { calls.append((world.now, call.kind, node.name)) }
            if case .probe = action { probes += 1 }
            if case .note(let notice) = action { notices.append(notice) }
        }
    }

    deinit {
        #expect(world.violation == nil)
        world.end()
    }

    var leader: SimulatedNode { world.leader ?? world.nodes[0] }
    var follower: SimulatedNode { world.nodes.first { !$0.isLeader && $0.isRunning } ?? world.nodes[0] }
    var rotations: [Double] { calls.filter(\.kind.rotates).map(\.time) }
    var terms: Int { notices.count { if case .tookLease = $0 { true } else { false } } }
    var alarms: [Alarm.Kind] { running.flatMap { $0.snapshot.alarms(at: $0.now) }.map(\.kind) }
    var running: [SimulatedNode] { world.nodes.filter(\.isRunning) }

    /// The classic app's record in Redis.
    var record: Record? {
        get { world.redis.master.records[CredentialSpec.classic.id] }
        set { world.redis.master.records[CredentialSpec.classic.id] = newValue }
    }

    func token(_ app: CredentialSpec = .classic) -> Fingerprint {
        leader.read(app.id)?.credential.fingerprint ?? Fingerprint("none")
    }

    /// Whether every running node serves a credential that WeChat accepts.
    func serves(_ app: CredentialSpec = .classic) -> Bool {
        running.allSatisfy { $0.serves(app.id) }
    }

    /// The seconds until the condition holds; infinite if it does not within ten minutes.
    @discardableResult
    func time(until condition: () -> Bool) -> Double {
        let start = world.now
        while !condition() {
            guard world.now < start + 600 else { return .infinity }
            world.run(for: 0.005)
        }
        return world.now - start
    }

    func run(for duration: Double, every step: Double, _ body: () -> Void) {
        for _ in 0..<Int(duration / step) {
            body()
            world.run(for: step)
        }
    }

    /// Asks a node, by default a follower, and returns the gist of its answer.
    func ask(_ reason: RefreshRequest.Reason, _ app: CredentialSpec = .classic, at node: SimulatedNode? = nil) -> String
    {
        var gist = ""
        (node ?? follower).ask(RefreshRequest(credentialID: app.id, reason: reason)) { gist = $0.gist }
        time { !gist.isEmpty }
        world.run(for: 0.05)
        return gist
    }
}

extension SimulatedNode {
    var health: NodeHealth { snapshot.health(at: now) }
}

extension RefreshAnswer {
    var gist: String {
        switch self {
        case .token(let grant): grant.isRefreshed ? "refreshed" : grant.isStillValid ? "valid" : "current"
        case .refused(let failure, _): "refused \(failure.errcode ?? 0)"
        default: String("\(self)".prefix { $0 != "(" })
        }
    }
}
