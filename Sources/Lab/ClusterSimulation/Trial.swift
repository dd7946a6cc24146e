import Basics
package import KeeperCore

/// Draws a world from a seed, subjects it to faults and callers, and then expects it to recover.
///
/// All the while it checks that rotating calls never overlap and are never made without Redis, no rotation is lost
/// without a mark, nothing provisional is stored, no node goes back to an older token or promises one for too long, and
/// every caller gets one answer in time.
package struct Trial: Sendable {
    package enum Kind: String, CaseIterable, Sendable {
        /// A fault every three seconds; 1 % of replies are lost.
        case ordinary
        /// The same behind Sentinel, with two masters again and again.
        case replicas
        /// A fault every 0.7 s; 25 % of replies are lost.
        case harsh
        /// Like `ordinary`, but Redis leaves for long, and all except classic tokens must recover without it.
        case outage
    }

    package struct Outcome: Equatable, Sendable {
        package var violation: World.Violation?
        package var faults: Int
        package var rotations: Int
    }

    private static let stormLength = 30.0
    /// Enough for the longest fault to end, a lost token to die, and the watch to notice.
    private static let recoveryLimit = 90.0

    /// What a world keeps beside one classic app.
    private static let otherApps: [[CredentialSpec]] = [[], [.stable], [.wecom], [.ticket], [.otherClassic, .stable]]
    private static let appsForOutages: [[CredentialSpec]] = [[.stable], [.wecom], [.stable, .stableTicket]]

    private let kind: Kind
    private let omittedRule: Rule?

    package init(_ kind: Kind, without rule: Rule? = nil) { (self.kind, omittedRule) = (kind, rule) }

    /// Runs one world; `trace` receives a line for every fault and action, which makes the run far slower.
    package func run(seed: UInt64, trace: ((String) -> Void)? = nil) -> Outcome {
        var random = SplitMix64(seed: seed)
        // Two promises need either the nodes or Redis to remember: no needless rotation, and unequal settings.
        let spared = random.pick([[], [], Fault.restarts, kind == .replicas ? [] : Fault.dataLoss])
        let hasUnequalSettings = !spared.isEmpty && random.pick([true, false])
        let (life, overlap) = random.pick([(8.0, 4), (8, 4), (30, 10), (7200, 20)])
        let isQuiet = !spared.isEmpty && life == 7200 && random.pick([true, false])

        let schedules = (0..<3).map { _ in
            var schedule = Schedule(
                ttl: .seconds(hasUnequalSettings ? random.pick([2, 3, 12]) : 3),
                callTimeout: .seconds(hasUnequalSettings ? random.pick([1, 3, 8]) : 3),
                overlap: .seconds(overlap),
                watch: .seconds(10)
            )
            schedule.omittedRule = omittedRule
            return schedule
        }
        let others = random.pick(kind == .outage ? Self.appsForOutages : Self.otherApps)
        let apps = [.classic] + others.filter { life > 8 || !$0.tokenType.isTicket }
        var faults = Fault.allCases.filter {
            $0 != .failOver && !spared.contains($0) && !(isQuiet && Fault.tokenLoss.contains($0))
        }
        // A few kinds of fault again and again reach corners that an even mix does not.
        if random.pick([true, false]) { faults = (0..<5).map { _ in random.pick(faults) } }
        if kind == .replicas { faults += Array(repeating: .failOver, count: faults.count / 2) }

        let world = World(seed: random.next(), credentials: apps, schedules: schedules, life: life)
        defer { world.end() }
        if kind == .replicas { world.redis.replicaLag = world.between(0.001, 0.2) }
        if let trace {
            trace("tokens live \(life) s and overlap \(overlap) s; W is \(schedules.map(\.callWindow.inSeconds))")
            world.observer = { node, action in action.summary.map { trace("\(world.now) \(node.name) \($0)") } }
        }
        world.run(for: world.between(2, 7))
        if isQuiet {
            world.settle(within: Self.recoveryLimit)
            world.run(for: 1)
            (world.expects.noRotation, world.redis.backups) = (true, [])
        }
        if kind == .outage { planOutages(in: world, trace: trace) }
        let count = storm(world, with: faults, apps: apps, trace: trace)
        if kind == .outage {
            // WeChat may end a ticket at any time, and nothing watches tickets.
            let renewable = apps.filter { $0.tokenType != .classic && !$0.tokenType.isTicket }
            world.awaitService(of: renewable.map(\.id), within: Self.recoveryLimit)
            trace?("\(world.now) Redis is back")
            world.redis.isAway = false
        }
        world.settle(within: Self.recoveryLimit)
        return Outcome(violation: world.violation, faults: count, rotations: world.weChat.rotations)
    }

    /// Lets Redis leave and return a few times during the storm, so that it is away at the end.
    private func planOutages(in world: World, trace: ((String) -> Void)?) {
        for _ in 0..<world.pick([1, 1, 3, 5]) {
            world.after(world.between(0, Self.stormLength)) {
                world.redis.isAway.toggle()
                trace?("\(world.now) Redis is \(world.redis.isAway ? "away" : "back")")
            }
        }
    }

    private func storm(_ world: World, with faults: [Fault], apps: [CredentialSpec], trace: ((String) -> Void)?) -> Int
    {
        (world.loss, world.lateCalls) = kind == .harsh ? (0.25, 0.7) : (0.01, world.pick([0.1, 0.7]))
        defer { (world.loss, world.lateCalls, world.onRotatingCall) = (0, 0, nil) }
        var count = 0
        func injectFault() {
            let (fault, app, anyNode) = (world.pick(faults), world.pick(apps), world.pick(world.nodes))
            let node = world.chance(0.5) ? world.leader ?? anyNode : anyNode
            trace?("\(world.now) fault: \(fault) (\(node.name), \(app.id))")
            world.inject(fault, at: node, credential: app.id)
            count += 1
        }
        // The worst moment for a fault is during a call.
        world.onRotatingCall = { while world.chance(0.5) { world.after(world.between(0, 0.3), injectFault) } }
        let end = world.now + Self.stormLength
        while world.now < end, world.violation == nil {
            world.run(for: world.between(0, kind == .harsh ? 0.7 : 3))
            let (anyNode, app) = (world.pick(world.nodes), world.pick(apps))
            if world.chance(0.5) {
                injectFault()
            } else if world.chance(0.3), !world.expects.noRotation {
                anyNode.ask(RefreshRequest(app: app.id.app, reason: .forced)) { _ in }
            } else if let held = anyNode.read(CredentialID(app.id.app))?.credential.fingerprint {
                for node in world.nodes {
                    node.ask(RefreshRequest(app: app.id.app, reason: .report(held))) { _ in }
                }
            }
        }
        return count
    }
}

extension CredentialSpec {
    static let classic = CredentialSpec(id: CredentialID(AppID("classic")), tokenType: .classic)
    static let otherClassic = CredentialSpec(id: CredentialID(AppID("other")), tokenType: .classic)
    static let stable = CredentialSpec(id: CredentialID(AppID("stable")), tokenType: .stable)
    static let wecom = CredentialSpec(id: CredentialID(AppID("wecom")), tokenType: .wecom)
    static let ticket = CredentialSpec(id: CredentialID(classic.id.app, ticket: .jsapi), tokenType: .ticket(.jsapi))
    static let stableTicket = CredentialSpec(
        id: CredentialID(stable.id.app, ticket: .jsapi),
        tokenType: .ticket(.jsapi)
    )
}

extension Action {
    /// A line for the trace; nil for routine.
    fileprivate var summary: String? {
        switch self {
        case .send(.tick), .publishAll: nil
        case .publish(let state):
            "serves \(state.id) \(state.credential.map { "\($0.fingerprint), version \($0.version ?? 0)" } ?? "nothing")"
                + (state.credential?.isProvisional == true ? ", provisional" : "")
                + (state.trust == .trusted ? "" : ", in doubt")
        default: "\(self)".replacing("KeeperCore.", with: "")
        }
    }
}
