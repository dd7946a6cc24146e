import Basics
package import KeeperCore

/// Generates a world from a seed, injects faults and requests, and checks that it recovers.
///
/// Throughout the run, the world checks these invariants:
/// - Rotating calls never overlap, and are never made without Redis.
/// - Whenever a rotating call is executed or closed, a classic record holds WeChat's newest token or has a mark. After
///   data loss or another program's fetch, this is suspended for that credential until its next token is stored.
/// - Nothing provisional is stored.
/// - No node reverts to an older token, or forgets which app a served token belongs to.
/// - No node overestimates a token's nominal expiry, unless Redis's clock has jumped. Only `renewals` also compares
///   `expires_in` with the moment at which the token really ends.
/// - Every caller gets exactly one response, on time.
/// - A report of a dead token never gets `still_valid`. It gets that token back only if WeChat has returned it since.
///
/// Worlds with long-lived tokens end with a `PartialFailure`, which checks where the load balancers send requests.
package struct Trial: Sendable {
    package enum Kind: String, CaseIterable, Sendable {
        /// One fault every three seconds, with 1% reply loss.
        case ordinary
        /// Like `ordinary`, but with Sentinel and frequent split-brain periods.
        case replicas
        /// One fault every 0.7 seconds, with 25% reply loss.
        case harsh
        /// Like `ordinary`, but with long Redis outages, during which stable and WeCom tokens must still recover.
        case outage
        /// No storm, but fetches that fail at some nodes only. See `FetchTrial`.
        case fetches
        /// No storm, but planned renewals amid faults that cause no other rotation. See `RenewalTrial`.
        case renewals
        /// No storm, but a lasting fault on the leader's link to Redis or to its peers. See `LinkTrial`.
        case links
    }

    package struct Outcome: Equatable, Sendable {
        package var violation: World.Violation?
        package var faults: Int
        package var rotations: Int
    }

    /// Long enough for any fault to end, a lost token to expire, and the periodic check to detect it.
    private static let recoveryLimit = 90.0

    private let kind: Kind
    private let omittedRule: Rule?

    /// Creates a trial, optionally with one protocol rule disabled.
    ///
    /// Disabling a rule should make some worlds fail.
    package init(_ kind: Kind, without rule: Rule? = nil) {
        self.kind = kind
        omittedRule = rule
    }

    /// Runs one world.
    ///
    /// If `trace` is set, it receives a line for every fault and action. Tracing slows the run considerably.
    package func run(seed: UInt64, trace: ((String) -> Void)? = nil) -> Outcome {
        switch kind {
        case .ordinary, .replicas, .harsh, .outage:
            return runStorm(seed: seed, trace: trace)
        case .fetches:
            let trial = FetchTrial(seed: seed, without: omittedRule)
            return run(trial.run, in: trial.world, trace: trace)
        case .renewals:
            let trial = RenewalTrial(seed: seed, without: omittedRule)
            return run(trial.run, in: trial.world, trace: trace)
        case .links:
            let trial = LinkTrial(seed: seed, without: omittedRule)
            return run(trial.run, in: trial.world, trace: trace)
        }
    }

    /// Runs a script that returns the number of faults it has injected.
    private func run(_ script: () -> Int, in world: World, trace: ((String) -> Void)?) -> Outcome {
        defer { world.end() }

        if let trace {
            startTracing(world, to: trace)
        }
        world.startNudgingByChance()
        let faults = script()
        return Outcome(violation: world.violation, faults: faults, rotations: world.weChat.rotations)
    }

    private func runStorm(seed: UInt64, trace: ((String) -> Void)?) -> Outcome {
        var random = SplitMix64(seed: seed)
        let scenario = Scenario(kind, without: omittedRule, random: &random)
        let world = World(
            seed: random.next(),
            credentials: scenario.credentials,
            schedules: scenario.schedules,
            lifetime: scenario.lifetime
        )
        defer { world.end() }

        if kind == .replicas {
            world.redis.replicaLag = world.between(0.001, 0.2)
        }
        if let trace {
            startTracing(world, to: trace)
        }
        world.startNudgingByChance()
        warmUp(world, isQuiet: scenario.isQuiet)

        let faults = Storm(kind, scenario, in: world, trace: trace).run()

        if kind == .outage {
            // Tickets are excluded, because WeChat may invalidate one at any time and nothing watches them.
            let renewable = scenario.credentials.filter { $0.tokenType != .classic && !$0.id.isTicket }
            world.awaitService(of: renewable.map(\.id), by: world.nodes, within: Self.recoveryLimit)
            trace?("\(world.now) Redis is back")
            world.redis.isOffline = false
        }
        world.settle(within: Self.recoveryLimit)
        if scenario.hasLongLivedTokens {
            PartialFailure(in: world, trace: trace).run()
        }
        return Outcome(violation: world.violation, faults: faults, rotations: world.weChat.rotations)
    }

    /// Runs the world briefly before the storm.
    ///
    /// Most storms begin while the cluster is still starting. If `isQuiet` is true, this waits for it to settle first.
    private func warmUp(_ world: World, isQuiet: Bool) {
        world.run(for: world.between(2, 7))
        guard isQuiet else { return }

        world.settle(within: Self.recoveryLimit)
        world.run(for: 1)
        world.expects.noRotation = true
        world.redis.backups = []
    }

    private func startTracing(_ world: World, to trace: @escaping (String) -> Void) {
        let windows = world.nodes.map(\.schedule.callWindow.inSeconds)
        trace("tokens live \(world.weChat.lifetime) s and overlap \(world.weChat.overlap) s; W is \(windows)")
        world.observer = { node, action in
            if let summary = action.summary {
                trace("\(world.now) \(node.name) \(summary)")
            }
        }
    }
}

extension World {
    /// Starts nudges in half of the worlds, so that the others still show that no repair depends on them.
    fileprivate func startNudgingByChance() {
        if chance(0.5) {
            keepNudging()
        }
    }

    /// Nudges far more often than the nodes' budgets would allow.
    private func keepNudging() {
        let node = pick(nodes)
        node.nudge(pick(node.credentials).id.app)
        after(between(0, 4), keepNudging)
    }
}

extension Action {
    /// A line for the trace, or nil for routine actions.
    fileprivate var summary: String? {
        switch self {
        case .send(.tick), .requestStatus, .publishAll: nil
        case .publish(let state): "serves \(state.id) \(state.summary)"
        default: "\(self)".replacing("KeeperCore.", with: "")
        }
    }
}

extension CredentialState {
    fileprivate var summary: String {
        guard let credential else { return "nothing" }
        let version = credential.version.map { "version \($0)" } ?? "provisional"
        return switch trust {
        case .trusted: "\(credential.fingerprint), \(version)"
        case .inDoubt: "\(credential.fingerprint), \(version), in doubt"
        case .dead: "\(credential.fingerprint), \(version), dead"
        }
    }
}
