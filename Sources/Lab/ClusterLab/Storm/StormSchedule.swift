import KeeperCore

/// Generates a deterministic, endless series of fault rounds from a seed.
///
/// A round has one Redis fault and one or two node faults, which overlap randomly and are all repaired before the round
/// ends. In every other round, one of the node faults is an ``Impairment`` that outlasts the rest. Subscribers can stay
/// down for several rounds. docs/internals/storm.md explains which faults are never combined, and why.
package struct StormSchedule: Sendable {
    package struct Step: Equatable, Sendable {
        /// The time since the start of the round, not counting how long the earlier steps take.
        package let offset: Duration
        package let action: Action
    }

    package enum Action: Equatable, Sendable {
        /// Forces a refresh on every node, and continues once the leader's call has reached WeChat.
        case rotate(app: String)
        /// Rank 0 is the leader at the start of the round, and ranks 1 and 2 are its followers.
        case node(rank: Int, NodeAction)
        case impair(rank: Int, Impairment)
        case repair(rank: Int, Impairment)
        case redis(RedisAction)
        case stopSubscriber(CallbackLoad.Subscriber)
        case startSubscriber(CallbackLoad.Subscriber)
    }

    package enum NodeAction: String, Sendable {
        case kill = "SIGKILL"
        case killAndRelease = "SIGKILL, then release"
        case terminate = "SIGTERM"
        case freeze = "SIGSTOP"
        case wake = "SIGCONT"
        case start
    }

    package enum RedisAction: Equatable, Sendable {
        case takeSnapshot
        /// Kills every server, including the replicas.
        case crash
        case restart(Contents)
        case flush
        case fill
        case free
        /// Deletes one of the cluster's keys, using `choice` as an index into the current key list.
        case deleteKey(choice: Int)
        case killMaster
        case restartOldMaster
        case freezeMaster
        case wakeOldMaster
        case manualFailover
        /// Moves half of our keys to another shard of the Redis Cluster.
        case beginResharding
        case finishResharding
    }

    /// The data that Redis has when it restarts after a crash.
    package enum Contents: String, Sendable {
        case intact = "with its data"
        case empty = "without its data"
        case snapshot = "from the old snapshot"
    }

    private enum RedisFault {
        case crash(Contents)
        case flush, fill, deleteKeys, killMaster, freezeMaster, manualFailover, reshard
    }

    /// The apps whose tokens are rotated, one in each round.
    static let classicApps = ["wxclassic1", "wxclassic2"]
    static let stableApp = "wxstable"

    /// The minimum time between node faults.
    ///
    /// The balancer must detect one failure before the next, or a read could exhaust its retries on failed nodes.
    package static let minNodeFaultSpacing = Duration.seconds(4)

    /// How long an impairment outlasts the other faults, so that failures after the promised time would show.
    private static let impairmentTail = FaultPeriod.settlingTime + FaultPeriod.recoveryTime + .seconds(5)

    private var random: SplitMix64
    private let redis: RedisTopology
    private let hasImpairments: Bool
    private var roundCount = 0
    /// The faults of the first rounds, whatever the seed.
    private var requiredFaults: [RedisFault]
    /// Redis faults are drawn without replacement, so each occurs before any is repeated.
    private var deck: [RedisFault] = []
    private var impairmentDeck: [Impairment] = []
    private var stoppedSubscribers: Set<CallbackLoad.Subscriber> = []

    package init(seed: UInt64, redis: RedisTopology, balancer: Balancer = .haproxy) {
        self.random = SplitMix64(seed: seed)
        self.redis = redis
        self.hasImpairments = Balancer.withHealthChecks.contains(balancer)
        self.requiredFaults = redis == .cluster ? [.killMaster, .reshard, .killMaster] : []
    }

    /// Whether the storm must continue even if its time is up.
    package var hasRequiredRounds: Bool { !requiredFaults.isEmpty }

    /// Returns the steps of the next round in order.
    package mutating func nextRound() -> [Step] {
        var steps: [Step] = []
        if roundCount == 0 || chance(0.2) {
            steps.append(Step(offset: .zero, action: .redis(.takeSnapshot)))
        }
        let apps = Self.classicApps + [Self.stableApp]
        steps.append(Step(offset: .zero, action: .rotate(app: apps[roundCount % apps.count])))
        roundCount += 1

        // One of the faults starts immediately, while WeChat is still processing that call.
        let delay = seconds(0, 6)
        let isRedisFirst = chance(0.5)
        let nodeStart = isRedisFirst ? delay : .zero
        let first = pick([0, 0, 1, 2])
        steps += outage(ofNode: first, from: nodeStart)
        steps += redisSteps(from: isRedisFirst ? .zero : delay)

        // The third node is always left alone, so that the cluster keeps its classic tokens.
        let second = pick([0, 1, 2].filter { $0 != first })
        if hasImpairments, roundCount.isMultiple(of: 2) {
            steps += impairment(ofNode: second, outlasting: steps)
        } else if chance(0.5) {
            steps += outage(ofNode: second, from: nodeStart + Self.minNodeFaultSpacing)
        }
        steps += subscriberSteps()
        return steps.sorted { $0.offset < $1.offset }
    }

    private mutating func impairment(ofNode rank: Int, outlasting others: [Step]) -> [Step] {
        if impairmentDeck.isEmpty {
            impairmentDeck = [.wechat(.dropped), .wechat(.refused), .address, .disk]
            // Nodes find a replicated Redis by themselves, so no relay is in between.
            if redis == .single {
                impairmentDeck += [.redis(.dropped), .redis(.refused)]
            }
        }
        let impairment = impairmentDeck.remove(at: pick(Array(impairmentDeck.indices)))
        let lastOffset = others.map(\.offset).max() ?? .zero
        return [
            Step(offset: lastOffset * random.nextUnit(), action: .impair(rank: rank, impairment)),
            Step(offset: lastOffset + Self.impairmentTail, action: .repair(rank: rank, impairment)),
        ]
    }

    private mutating func outage(ofNode rank: Int, from start: Duration) -> [Step] {
        let fault = pick([NodeAction.kill, .killAndRelease, .terminate, .freeze, .freeze])
        let repair: NodeAction = fault == .freeze ? .wake : .start
        return [
            Step(offset: start, action: .node(rank: rank, fault)),
            Step(offset: start + seconds(0.5, 7), action: .node(rank: rank, repair)),
        ]
    }

    private mutating func redisSteps(from start: Duration) -> [Step] {
        func step(_ action: RedisAction, after delay: Duration = .zero) -> Step {
            Step(offset: start + delay, action: .redis(action))
        }

        switch nextRedisFault() {
        case .crash(let contents):
            return [step(.crash), step(.restart(contents), after: seconds(0, 8))]
        case .flush:
            return [step(.flush)]
        case .fill:
            return [step(.fill), step(.free, after: seconds(3, 8))]
        case .deleteKeys:
            return (0..<10).map { index in
                step(.deleteKey(choice: Int(random.next() >> 32)), after: .milliseconds(500) * index)
            }
        case .killMaster:
            return [step(.killMaster), step(.restartOldMaster, after: seconds(4, 8))]
        case .freezeMaster:
            return [step(.freezeMaster), step(.wakeOldMaster, after: seconds(4, 8))]
        case .reshard:
            return [step(.beginResharding), step(.finishResharding, after: seconds(0, 8))]
        case .manualFailover:
            return [step(.manualFailover)]
        }
    }

    private mutating func nextRedisFault() -> RedisFault {
        if hasRequiredRounds { return requiredFaults.removeFirst() }

        if deck.isEmpty {
            deck = [.crash(.intact), .crash(.empty), .crash(.snapshot), .flush, .fill, .deleteKeys]
            switch redis {
            case .single: break
            case .sentinel: deck += [.killMaster, .killMaster, .manualFailover]
            case .cluster: deck += [.killMaster, .freezeMaster, .manualFailover, .reshard, .reshard]
            }
        }
        return deck.remove(at: pick(Array(deck.indices)))
    }

    private mutating func subscriberSteps() -> [Step] {
        var steps: [Step] = []
        for subscriber in CallbackLoad.Subscriber.allCases {
            let isStopped = stoppedSubscribers.contains(subscriber)
            guard chance(isStopped ? 0.6 : 0.4) else { continue }

            let action: Action = isStopped ? .startSubscriber(subscriber) : .stopSubscriber(subscriber)
            steps.append(Step(offset: seconds(0, 6), action: action))
            stoppedSubscribers.formSymmetricDifference([subscriber])
        }
        return steps
    }

    // The standard library's random functions may change between releases, which would change the storm for a seed.

    private mutating func chance(_ probability: Double) -> Bool {
        random.nextUnit() < probability
    }

    private mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[Int(random.nextUnit() * Double(elements.count))]
    }

    private mutating func seconds(_ low: Double, _ high: Double) -> Duration {
        .seconds(low + (high - low) * random.nextUnit())
    }
}
