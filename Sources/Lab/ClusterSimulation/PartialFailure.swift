import KeeperCore

/// Breaks parts of a healthy cluster for half a minute, and checks the promise about load balancers.
///
/// - Once the faults have settled, no request fails that the promise covers.
/// - The rule never takes out a second node, and takes out none when a shared fault begins or ends.
struct PartialFailure {
    private enum Shape: CaseIterable {
        case oneFault, sharedFault, partition, severalFaults
    }

    /// The promised 20 s, less two health checks at intervals of 2 s.
    private static let settlingTime = 16.0
    private static let length = 30.0
    /// Long enough for the storm's last faults to end, and for the nodes to notice.
    private static let quietTime = 30.0
    /// Long enough for the next address check.
    private static let recoveryLimit = 75.0
    private static let step = 0.5

    private let world: World
    private let shape: Shape
    private let trace: ((String) -> Void)?
    private let token = CredentialSpec.classic.id

    init(in world: World, trace: ((String) -> Void)?) {
        self.world = world
        self.trace = trace
        shape = world.pick(Shape.allCases)
    }

    func run() {
        for node in world.nodes {
            node.freezeAtNextAnnouncement = nil
        }
        world.run(for: Self.quietTime)
        world.settle(within: Self.recoveryLimit)

        let start = world.now
        let end = start + Self.length
        injectFaults(until: end)
        while world.now < end, world.violation == nil {
            sendCalls()
            if world.now >= start + Self.settlingTime {
                SimulatedBalancer.allCases.filter(isCovered).forEach(expectService)
            }
            advance()
        }

        while world.violation == nil, !world.nodes.allSatisfy(\.health.isStrictlyReady) {
            world.expect(world.now < end + Self.recoveryLimit, "a node stayed degraded after its fault had ended")
            advance()
        }
    }

    // MARK: Faults

    private func injectFaults(until end: Double) {
        let node = world.pick(world.nodes)
        let fault = world.pick(NodeFault.allCases)
        trace?("\(world.now) partial failure: \(shape) (\(node.name))")

        switch shape {
        case .oneFault:
            inject(fault, at: node, until: end)
        case .sharedFault:
            for node in world.nodes {
                inject(fault, at: node, until: end)
            }
        case .partition:
            world.partition(node, until: end)
        case .severalFaults:
            inject(fault, at: node, until: end)
            inject(world.pick(NodeFault.allCases), at: world.pick(world.nodes), until: end)
            world.pick(world.nodes).blockedUntil[world.pick(world.nodes).name] = end
        }
    }

    private func inject(_ fault: NodeFault, at node: SimulatedNode, until end: Double) {
        trace?("\(world.now) fault: \(fault) (\(node.name))")
        switch fault {
        case .redis: node.redisUnreachableUntil = end
        case .wechat: node.weChatFailure = .timeout
        case .address: node.weChatFailure = .addressRejected
        case .disk: node.diskFullUntil = end
        }
        world.after(end - world.now) { node.weChatFailure = nil }
    }

    // MARK: Requests

    /// Sends a gateway call to every node that gets traffic, which is how a node comes to suspect a fault.
    private func sendCalls() {
        for node in SimulatedBalancer.tiered.targets(among: world.nodes) {
            switch node.weChatFailure?.contact {
            case .failed: node.deliver(.weChatSuspected, after: 1)
            case .addressRejected: node.deliver(.addressSuspected(token.app))
            default: break
            }
        }
    }

    /// The first kind of request that would fail at this node.
    private func failingRequest(at node: SimulatedNode) -> String? {
        if node.weChatFailure != nil { return "call" }
        if world.now < node.diskFullUntil { return "push" }
        if !node.canReachRedis { return "request with a new key" }
        return node.serves(token) ? nil : "read"
    }

    // MARK: The promise

    private func isCovered(_ balancer: SimulatedBalancer) -> Bool {
        switch shape {
        case .oneFault:
            return true
        case .sharedFault:
            return false
        case .partition:
            return balancer == .tiered
        case .severalFaults:
            // A node needs its peers to tell an `address` fault from a mistake in the app's allow-list.
            if world.nodes.contains(where: { $0.weChatFailure == .addressRejected }) { return false }

            let broken = world.nodes.filter { failingRequest(at: $0) != nil }
            let seesAllPeers = broken.allSatisfy { $0.canReachRedis || world.nodes.allSatisfy($0.canConnect) }
            return balancer == .tiered || (broken.count == 1 && seesAllPeers)
        }
    }

    private func expectService(behind balancer: SimulatedBalancer) {
        let targets = balancer.targets(among: world.nodes)
        world.expect(!targets.isEmpty, "the \(balancer) balancer has no node left")
        for node in targets {
            guard let request = failingRequest(at: node) else { continue }
            world.expect(false, "a \(request) failed at \(node.name) behind the \(balancer) balancer")
        }
    }

    private func advance() {
        world.run(for: Self.step)
        if shape == .sharedFault {
            world.expect(world.nodes.allSatisfy(\.health.isReady), "a shared fault took a node out of service")
        } else {
            let count = world.nodes.count { $0.health.reasonsNotReady.contains(.degraded) }
            world.expect(count <= 1, "the rule left a single point of failure")
        }
    }
}
