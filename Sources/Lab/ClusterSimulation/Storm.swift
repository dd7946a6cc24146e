import KeeperCore

/// Half a minute of faults, forced refreshes and reports.
final class Storm {
    private static let length = 30.0

    private let kind: Trial.Kind
    private let scenario: Scenario
    private let world: World
    private let trace: ((String) -> Void)?
    private var faultCount = 0

    init(_ kind: Trial.Kind, _ scenario: Scenario, in world: World, trace: ((String) -> Void)?) {
        self.kind = kind
        self.scenario = scenario
        self.world = world
        self.trace = trace
    }

    /// Runs the storm and returns the number of faults injected.
    ///
    /// Some faults may still be active when this returns.
    func run() -> Int {
        if kind == .outage {
            scheduleOutages()
        }
        world.lossRate = kind == .harsh ? 0.25 : 0.01
        world.lateCallRate = kind == .harsh ? 0.7 : world.pick([0.1, 0.7])
        world.onRotatingCall = scheduleFaultsDuringCall

        let end = world.now + Self.length
        let maxPause = kind == .harsh ? 0.7 : 3
        while world.now < end, world.violation == nil {
            world.run(for: world.between(0, maxPause))
            injectRandomEvent()
        }

        world.lossRate = 0
        world.lateCallRate = 0
        world.onRotatingCall = nil
        return faultCount
    }

    /// Toggles Redis an odd number of times, so that it is unavailable when the storm ends.
    private func scheduleOutages() {
        for _ in 0..<world.pick([1, 1, 3, 5]) {
            world.after(world.between(0, Self.length)) { [world, trace] in
                world.redis.isOffline.toggle()
                trace?("\(world.now) Redis is \(world.redis.isOffline ? "offline" : "online")")
            }
        }
    }

    /// Schedules extra faults while a call is in flight, when they do the most damage.
    private func scheduleFaultsDuringCall() {
        while world.chance(0.5) {
            world.after(world.between(0, 0.3), injectFault)
        }
    }

    private func injectRandomEvent() {
        let anyNode = world.pick(world.nodes)
        let app = world.pick(scenario.credentials).id.app

        if world.chance(0.5) {
            injectFault()
        } else if world.chance(0.3), !world.expects.noRotation {
            anyNode.requestRefresh(RefreshRequest(app: app, reason: .forced))
        } else if let token = anyNode.read(CredentialID(app))?.credential.fingerprint {
            for node in world.nodes {
                node.requestRefresh(RefreshRequest(app: app, reason: .report(token)))
            }
        }
    }

    private func injectFault() {
        let fault = world.pick(scenario.faults)
        let id = world.pick(scenario.credentials).id
        var node = world.pick(world.nodes)
        if world.chance(0.5), let leader = world.leader {
            node = leader
        }

        trace?("\(world.now) fault: \(fault) (\(node.name), \(id))")
        world.inject(fault, at: node, credential: id)
        faultCount += 1
    }
}
