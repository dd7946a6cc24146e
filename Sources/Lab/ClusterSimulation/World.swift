import Basics
import KeeperCore

/// Three nodes that run the production core, with a Redis, a WeChat and a network, all in simulated time.
///
/// Everything follows from the seed. Times are seconds of true time, which no node can read.
package final class World {
    /// A broken promise.
    package struct Violation: Equatable, Sendable {
        package var time: Double
        package var text: String
    }

    private(set) var now = 0.0
    private(set) var violation: Violation?
    var random: SplitMix64
    var nodes: [SimulatedNode] = []
    var redis = SimulatedRedis()
    var weChat: WeChatModel
    /// The share of messages that are lost.
    var loss = 0.0
    /// The share of calls that WeChat carries out late, up to the limit that the protocol assumes.
    var lateCalls = 0.0
    /// Promises that hold only as long as certain faults stay away.
    var expects = (marksOnLostTokens: true, trueExpiry: true, noRotation: false)
    /// Receives every action of every node.
    var observer: ((SimulatedNode, Action) -> Void)?

    var onRotatingCall: (() -> Void)?

    /// The next one last.
    private var agenda: [(time: Double, happen: () -> Void)] = []

    /// Starts one node for each schedule.
    init(seed: UInt64, credentials apps: [CredentialSpec], schedules: [Schedule], life: Double) {
        random = SplitMix64(seed: seed)
        weChat = WeChatModel(life: life, overlap: schedules[0].overlap.inSeconds)
        redis.omitsRule5 = schedules[0].omittedRule == .storeUnderOpenCall
        nodes = zip("abcde", schedules).map { SimulatedNode(NodeName("\($0)"), apps: apps, schedule: $1, in: self) }
        for node in nodes { node.start() }
    }

    var leader: SimulatedNode? { nodes.first(where: \.isLeader) }

    func after(_ delay: Double, _ happen: @escaping () -> Void) {
        let time = now + max(delay, 0)
        agenda.insert((time, happen), at: (agenda.lastIndex { $0.time > time } ?? -1) + 1)
    }

    /// Lets time pass, or stops at the first violation.
    func run(for duration: Double) {
        let end = now + duration
        while violation == nil, let time = agenda.last?.time, time <= end {
            now = time
            agenda.removeLast().happen()
        }
        now = end
    }

    /// Runs until one node leads, and every node is ready and serves WeChat's newest credentials without doubt.
    func settle(within limit: Double) {
        let end = now + limit
        while violation == nil, nodes.count(where: \.isLeader) != 1 || !nodes.allSatisfy(\.isHealthy) {
            expect(now < end, "the cluster did not recover within \(limit) s")
            run(for: 0.5)
        }
    }

    /// Runs until every node serves a working credential for each of `apps`, which needs no leader.
    func awaitService(of apps: [CredentialID], within limit: Double) {
        let end = now + limit
        while violation == nil, !nodes.allSatisfy({ apps.allSatisfy($0.serves) }) {
            expect(now < end, "without Redis, the nodes did not recover within \(limit) s")
            run(for: 0.1)
        }
    }

    func expect(_ holds: Bool, _ text: @autoclosure () -> String) {
        if !holds, violation == nil { violation = Violation(time: now, text: text()) }
    }

    /// Drops what is still to happen, which refers back to the world.
    func end() { (agenda, observer) = ([], nil) }

    func chance(_ probability: Double) -> Bool { random.nextUnit() < probability }
    func between(_ low: Double, _ high: Double) -> Double { low + (high - low) * random.nextUnit() }
    func pick<Element>(_ choices: [Element]) -> Element { random.pick(choices) }
    func latency() -> Double { between(0.0005, 0.005) }
}

extension SplitMix64 {
    mutating func pick<Element>(_ choices: [Element]) -> Element { choices[Int(next() % UInt64(choices.count))] }
}
