import Basics
import KeeperCore

/// A few nodes that run the production core, with a Redis, a WeChat and a network, all in simulated time.
///
/// Everything follows from the seed, so the order in which random numbers are drawn is part of what a seed means.
/// Times are seconds of true time, which no node can read.
package final class World {
    /// A broken promise.
    package struct Violation: Equatable, Sendable {
        package var time: Double
        package var text: String
    }

    /// Promises that hold only as long as certain faults stay away.
    struct Expectations {
        /// A classic record that lacks WeChat's newest token has a mark.
        var marksOnLostTokens = true
        /// No node promises a credential for longer than it lives.
        var trueExpiry = true
        /// No node rotates a token, and every node goes on serving one that works.
        var noRotation = false
    }

    private struct Appointment {
        var time: Double
        var happen: () -> Void
    }

    private(set) var now = 0.0
    /// The first promise that was broken; the world stops there.
    private(set) var violation: Violation?
    var expects = Expectations()

    var random: SplitMix64
    var nodes: [SimulatedNode] = []
    var redis = SimulatedRedis()
    var weChat: WeChatModel
    /// The share of messages that are lost.
    var loss = 0.0
    /// The share of calls that WeChat carries out late, up to the limit that the protocol assumes.
    var lateCalls = 0.0

    /// Receives every action of every node.
    var observer: ((SimulatedNode, Action) -> Void)?
    /// Runs whenever a rotating call leaves a node.
    var onRotatingCall: (() -> Void)?

    /// What is still to happen, the next thing last.
    private var agenda: [Appointment] = []

    /// Starts one node for each schedule, five at most; `life` is that of WeChat's tokens.
    init(seed: UInt64, credentials: [CredentialSpec], schedules: [Schedule], life: Double) {
        random = SplitMix64(seed: seed)
        weChat = WeChatModel(life: life, overlap: schedules[0].overlap.inSeconds)
        redis.omitsRule5 = schedules[0].omittedRule == .storeUnderOpenCall

        nodes = zip(["a", "b", "c", "d", "e"], schedules).map { name, schedule in
            SimulatedNode(NodeName(name), credentials: credentials, schedule: schedule, in: self)
        }
        for node in nodes {
            node.start()
        }
    }

    var leader: SimulatedNode? { nodes.first(where: \.isLeader) }

    func expect(_ holds: Bool, _ text: @autoclosure () -> String) {
        if !holds, violation == nil {
            violation = Violation(time: now, text: text())
        }
    }

    /// Drops what is still to happen, which refers back to the world.
    func end() {
        agenda = []
        observer = nil
    }

    // MARK: Time

    /// Things that are due at the same moment happen in the order in which they were planned.
    func after(_ delay: Double, _ happen: @escaping () -> Void) {
        let time = now + max(delay, 0)
        let nextLater = agenda.lastIndex { $0.time > time }
        let position = nextLater.map { $0 + 1 } ?? 0
        agenda.insert(Appointment(time: time, happen: happen), at: position)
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
        while violation == nil, !isSettled {
            expect(now < end, "the cluster did not recover within \(limit) s")
            run(for: 0.5)
        }
    }

    /// Runs until every node serves a working credential for each of `ids`, which needs no leader.
    func awaitService(of ids: [CredentialID], within limit: Double) {
        let end = now + limit
        while violation == nil, !ids.allSatisfy(isServedByAllNodes) {
            expect(now < end, "without Redis, the nodes did not recover within \(limit) s")
            run(for: 0.1)
        }
    }

    private var isSettled: Bool { nodes.count(where: \.isLeader) == 1 && nodes.allSatisfy(\.isHealthy) }

    private func isServedByAllNodes(_ id: CredentialID) -> Bool { nodes.allSatisfy { $0.serves(id) } }

    // MARK: Chance

    func chance(_ probability: Double) -> Bool { random.nextUnit() < probability }

    func between(_ low: Double, _ high: Double) -> Double { low + (high - low) * random.nextUnit() }

    func pick<Element>(_ choices: [Element]) -> Element { random.pick(choices) }

    /// The time that a message takes on a healthy network.
    func latency() -> Double { between(0.0005, 0.005) }
}

extension SplitMix64 {
    /// Unlike `randomElement(using:)`, this gives the same result with every version of the standard library.
    mutating func pick<Element>(_ choices: [Element]) -> Element { choices[Int(next() % UInt64(choices.count))] }

    mutating func flipCoin() -> Bool { pick([true, false]) }
}
