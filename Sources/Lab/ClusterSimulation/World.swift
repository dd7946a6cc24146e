import Basics
import KeeperCore

/// A few nodes running the production core, with Redis, WeChat and a network, all in simulated time.
///
/// A run is fully determined by its seed, so reordering random draws invalidates recorded seeds. Times are in seconds
/// on the simulation's global clock ("true time"), which nodes cannot read.
package final class World {
    /// A violated guarantee.
    package struct Violation: Equatable, Sendable {
        package var time: Double
        package var text: String
    }

    /// Guarantees that hold only in the absence of certain faults.
    struct Expectations {
        /// If a classic record lacks WeChat's newest token, it is marked as possibly outdated.
        var marksOnLostTokens = true
        /// The credentials for which `marksOnLostTokens` is suspended, and since when.
        var marksSuspendedSince: [CredentialID: Double] = [:]
        /// No node overestimates a credential's nominal expiry.
        var trueExpiry = true
        /// No node rotates a token, and every node keeps serving one that works.
        var noRotation = false
    }

    private struct ScheduledEvent {
        var time: Double
        var action: () -> Void
    }

    private(set) var now = 0.0
    /// The first violation.
    ///
    /// The simulation stops as soon as this is set.
    private(set) var violation: Violation?
    var expects = Expectations()

    var random: SplitMix64
    var nodes: [SimulatedNode] = []
    var redis = SimulatedRedis()
    var weChat: WeChatModel
    /// The fraction of messages that are lost.
    var lossRate = 0.0
    /// The fraction of calls that WeChat executes late, up to the limit that the protocol assumes.
    var lateCallRate = 0.0

    /// Called for every action that a node performs.
    var observer: ((SimulatedNode, Action) -> Void)?
    /// Called whenever a node sends a rotating call.
    var onRotatingCall: (() -> Void)?

    /// The scheduled events, in reverse chronological order.
    private var eventQueue: [ScheduledEvent] = []

    /// Starts one node per schedule, up to five.
    ///
    /// `lifetime` is the token lifetime in seconds.
    init(seed: UInt64, credentials: [CredentialSpec], schedules: [Schedule], lifetime: Double) {
        random = SplitMix64(seed: seed)
        weChat = WeChatModel(lifetime: lifetime, overlap: schedules[0].overlap.inSeconds)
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

    /// Drops the scheduled events, to break their reference cycles with the world.
    func end() {
        eventQueue = []
        observer = nil
    }

    // MARK: Time

    /// Schedules an event.
    ///
    /// Events scheduled for the same time run in FIFO order.
    func after(_ delay: Double, _ action: @escaping () -> Void) {
        let time = now + max(delay, 0)
        let nextLater = eventQueue.lastIndex { $0.time > time }
        let position = nextLater.map { $0 + 1 } ?? 0
        eventQueue.insert(ScheduledEvent(time: time, action: action), at: position)
    }

    /// Advances time, stopping at the first violation.
    func run(for duration: Double) {
        let end = now + duration
        while violation == nil, let time = eventQueue.last?.time, time <= end {
            now = time
            eventQueue.removeLast().action()
        }
        now = end
    }

    /// Runs until there is exactly one leader and every node is healthy.
    func settle(within limit: Double) {
        let end = now + limit
        while violation == nil, !isSettled {
            expect(now < end, "the cluster did not recover within \(limit) s")
            run(for: 0.5)
        }
    }

    /// Runs until each of `nodes` serves a valid credential for each of `ids`.
    ///
    /// Unlike `settle`, this does not wait for a leader.
    func awaitService(of ids: [CredentialID], by nodes: [SimulatedNode], within limit: Double) {
        let end = now + limit
        while violation == nil, !nodes.allSatisfy({ ids.allSatisfy($0.serves) }) {
            expect(now < end, "the nodes did not get \(ids) within \(limit) s")
            run(for: 0.1)
        }
    }

    private var isSettled: Bool { nodes.count(where: \.isLeader) == 1 && nodes.allSatisfy(\.isHealthy) }

    // MARK: Randomness

    func chance(_ probability: Double) -> Bool { random.nextUnit() < probability }

    func between(_ low: Double, _ high: Double) -> Double { low + (high - low) * random.nextUnit() }

    func pick<Element>(_ choices: [Element]) -> Element { random.pick(choices) }

    /// Returns a random message latency for a healthy network.
    func latency() -> Double { between(0.0005, 0.005) }
}

extension SplitMix64 {
    /// Unlike `randomElement(using:)`, this gives the same result with every version of the standard library.
    mutating func pick<Element>(_ choices: [Element]) -> Element { choices[Int(next() % UInt64(choices.count))] }

    mutating func flipCoin() -> Bool { pick([true, false]) }
}
