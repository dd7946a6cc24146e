import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// A simulated cluster with production settings, in which only what a test does goes wrong.
///
/// All times are in seconds. The world's own promises are checked in every test too.
final class SimulatedCluster {
    struct Call {
        var time: Double
        var kind: CallKind
        var node: NodeName
    }

    let world: World

    // What the nodes have done since the cluster settled.
    private(set) var calls: [Call] = []
    private(set) var probes = 0
    private(set) var takeovers = 0
    private(set) var notices: [Notice] = []

    /// Starts one node for each schedule; with `settles`, they all serve and have come to rest when this returns.
    init(
        _ credentials: [CredentialSpec] = [.classic],
        schedules: [Schedule] = [Schedule(), Schedule(), Schedule()],
        settles: Bool = true
    ) {
        world = World(seed: 1, credentials: credentials, schedules: schedules, life: 7200)
        // Tests edit records and revoke tokens behind the world's back.
        world.expects.marksOnLostTokens = false
        if settles {
            world.settle(within: 10)
            world.run(for: 10)
        }
        world.observer = { [unowned self] node, action in observe(action, of: node) }
    }

    deinit {
        #expect(world.violation == nil)
        world.end()
    }

    private func observe(_ action: Action, of node: SimulatedNode) {
        switch action {
        case .call(let call): calls.append(Call(time: world.now, kind: call.kind, node: node.name))
        case .probe: probes += 1
        case .note(.tookLease): takeovers += 1
        case .note(let notice): notices.append(notice)
        default: break
        }
    }

    // MARK: Looking

    var leader: SimulatedNode { world.leader ?? world.nodes[0] }
    var follower: SimulatedNode { running.first { !$0.isLeader } ?? world.nodes[0] }
    var running: [SimulatedNode] { world.nodes.filter(\.isRunning) }

    /// When the rotating calls were made.
    var rotations: [Double] { calls.filter(\.kind.rotates).map(\.time) }
    /// The alarms of all running nodes together.
    var alarms: [ClusterAlarm.Kind] { running.flatMap { $0.snapshot.alarms(at: $0.now) }.map(\.kind) }
    var isHealthy: Bool { running.allSatisfy(\.isHealthy) }
    var isReady: Bool { running.allSatisfy(\.health.isReady) }

    /// The classic token's record in Redis.
    var record: Record? {
        get { world.redis.master.records[.classic] }
        set { world.redis.master.records[.classic] = newValue }
    }

    /// What the leader serves.
    func token(_ id: CredentialID = .classic) -> Fingerprint { leader.token(id) }

    /// Whether every running node serves a credential that WeChat accepts.
    func serves(_ id: CredentialID = .classic) -> Bool { running.allSatisfy { $0.serves(id) } }

    // MARK: Letting time pass

    /// The time until the condition holds; infinite if it does not within ten minutes.
    func time(until condition: () -> Bool) -> Double {
        let start = world.now
        while !condition() {
            guard world.now < start + 600 else { return .infinity }
            world.run(for: 0.005)
        }
        return world.now - start
    }

    /// Fails the test if the condition does not hold within ten minutes.
    func runUntil(sourceLocation: SourceLocation = #_sourceLocation, _ condition: () -> Bool) {
        let waited = time(until: condition)
        #expect(waited.isFinite, "the condition never held", sourceLocation: sourceLocation)
    }

    func run(for duration: Double) { world.run(for: duration) }

    func run(for duration: Double, every step: Double, _ body: () -> Void) {
        for _ in 0..<Int(duration / step) {
            body()
            world.run(for: step)
        }
    }

    // MARK: Asking

    /// Asks a node, by default a follower, and waits for its answer; nil if none comes.
    func ask(_ reason: RefreshRequest.Reason, _ id: CredentialID = .classic, at node: SimulatedNode? = nil) -> Gist? {
        var gist: Gist?
        let asked = node ?? follower
        asked.ask(RefreshRequest(credentialID: id, reason: reason)) { gist = Gist($0) }
        _ = time { gist != nil }
        // The other nodes need a moment to read the result.
        world.run(for: 0.05)
        return gist
    }

    /// Reports the token that the leader serves.
    func reportCurrentToken(_ id: CredentialID = .classic, at node: SimulatedNode? = nil) -> Gist? {
        ask(.report(token(id)), id, at: node)
    }
}

/// A `RefreshResponse` without its credential and its times.
enum Gist: Equatable {
    case refreshed
    case stillValid
    /// The token that the node had all along.
    case current
    case refused(errcode: Int?)
    case tooSoon, unreachable, noLeader, timedOut, tooManyWaiting, unknownApp, lacksParentToken, nothingToOffer

    init(_ answer: RefreshResponse) {
        self =
            switch answer {
            case .token(let grant) where grant.isRefreshed: .refreshed
            case .token(let grant) where grant.isStillValid: .stillValid
            case .token: .current
            case .refused(let failure, _): .refused(errcode: failure.errcode)
            case .tooSoon: .tooSoon
            case .unreachable: .unreachable
            case .noLeader: .noLeader
            case .timedOut: .timedOut
            case .tooManyWaiting: .tooManyWaiting
            case .unknownApp: .unknownApp
            case .lacksParentToken: .lacksParentToken
            case .nothingToOffer: .nothingToOffer
            }
    }
}

extension SimulatedNode {
    func token(_ id: CredentialID) -> Fingerprint { read(id)?.credential.fingerprint ?? Fingerprint("none") }

    /// The tokens and tickets that are not healthy, by id.
    var unhealthy: [CredentialStatus] { snapshot.status(at: now).credentials.filter { !$0.isHealthy } }

    /// What callers are promised; zero if they get an error.
    func expiresIn(_ id: CredentialID) -> Int64 { read(id)?.expiresIn ?? 0 }

    /// Does not wait for the answer.
    func forceRefresh(_ id: CredentialID = .classic) {
        ask(RefreshRequest(credentialID: id, reason: .forced))
    }

    func restart() {
        kill()
        start()
    }
}

extension CredentialID {
    static let classic = CredentialSpec.classic.id
    static let stable = CredentialSpec.stable.id
    static let wecom = CredentialSpec.wecom.id
    static let ticket = CredentialSpec.ticket.id
    static let stableTicket = CredentialSpec.stableTicket.id
}
