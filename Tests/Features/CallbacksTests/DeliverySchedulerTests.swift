import KeeperConfiguration
import KeeperCore
import Testing

@testable import Callbacks

private let seeds: Range<UInt64> = 0..<8

/// A world whose subscribers are named s0, s1 and so on.
private func makeWorld(seed: UInt64 = 0, subscribers count: Int = 1, maxRequests: Int = 256) throws -> DeliveryWorld {
    let subscribers = (0..<count).map { "{ id: s\($0), url: 'http://127.0.0.1:1/\($0)' }" }
    let directory = try Directory(subscribers: subscribers.joined(separator: ", "))
    return DeliveryWorld(seed: seed, directory: directory, maxRequests: maxRequests)
}

@Suite struct DeliverySchedulerTests {
    /// Returns how long after an outage the only good event arrives.
    private func delayBehind(
        _ count: Int,
        rejectedWith rejection: DeliveryFailure,
        after outage: DeliveryFailure,
        seed: UInt64
    ) throws -> Double {
        let world = try makeWorld(seed: seed)
        let id = world.subscribers[0]
        let end = Double.random(in: 60...120, using: &world.random)
        let good = Int.random(in: 0...count, using: &world.random)
        world.programs[id]?.downtime = 0..<end
        world.programs[id]?.failureWhileDown = outage
        world.programs[id]?.rejected = Set(0...count).subtracting([good])
        world.programs[id]?.rejection = rejection

        world.push(0...count, to: id, at: 1)
        world.run(until: end + 40)
        return world.arrival(of: [good], at: id) - end
    }

    @Test(
        arguments: [DeliveryFailure.noConnection, .status(502), .status(500)],
        [DeliveryFailure.status(500), .status(502), .broken]
    )
    func `a good event behind 40 rejected ones arrives within 30 seconds of the subscriber's return`(
        outage: DeliveryFailure,
        rejection: DeliveryFailure
    ) throws {
        for seed in seeds {
            #expect(try delayBehind(40, rejectedWith: rejection, after: outage, seed: seed) <= 30, "seed \(seed)")
        }
    }

    @Test(arguments: [DeliveryFailure.noConnection, .status(502)])
    func `the program's own error releases a large backlog`(outage: DeliveryFailure) throws {
        for seed in seeds.prefix(3) {
            #expect(try delayBehind(150, rejectedWith: .status(500), after: outage, seed: seed) <= 30, "seed \(seed)")
        }
    }

    @Test(arguments: [0.0, 1, 3], [0.0, 100])
    func `the neighbors of an event that crashes its worker arrive within 40 seconds`(
        restartTime: Double,
        downtime: Double
    ) throws {
        for seed in seeds {
            let world = try makeWorld(seed: seed)
            let id = world.subscribers[0]
            let fatal = Int.random(in: 0...15, using: &world.random)
            world.programs[id]?.fatal = [fatal]
            world.programs[id]?.restartTime = restartTime
            world.programs[id]?.hasProxy = seed.isMultiple(of: 2)
            world.programs[id]?.responseTime = 0.8...1.2
            world.programs[id]?.downtime = 0..<downtime

            world.push(0...15, to: id, at: 1)
            world.run(until: downtime + 80)

            let crash = try #require(world.attempts.first { $0.number == fatal && $0.start >= downtime })
            #expect(world.arrival(of: Set(0...15).subtracting([fatal]), at: id) - crash.end <= 40, "seed \(seed)")
        }
    }

    @Test(arguments: [(1, DeliveryFailure.noConnection, 0.05), (1, .status(502), 2), (30, .status(502), 20)])
    func `subscribers that are down get few requests`(count: Int, failure: DeliveryFailure, rate: Double) throws {
        let world = try makeWorld(subscribers: count)
        for id in world.subscribers {
            world.programs[id]?.downtime = 0..<1000
            world.programs[id]?.failureWhileDown = failure
            world.push(0..<40, to: id, at: 1)
        }

        world.run(until: 160)

        let requestCount = world.attempts.count { $0.start >= 60 }
        #expect((1...rate * 100).contains(Double(requestCount)))
    }

    @Test(arguments: seeds)
    func `events arrive in order and at once while nothing fails`(seed: UInt64) throws {
        let world = try makeWorld(seed: seed)
        let id = world.subscribers[0]

        world.push(0..<100, to: id, at: 1.3, every: 0.1)
        world.run(until: 11.6)

        #expect(world.deliveries(to: id).map(\.number) == Array(0..<100))
        #expect(try #require(world.deliveries(to: id).first).start < 1.35)
    }

    @Test func `a node polls once a second after its events are delivered`() throws {
        let world = try makeWorld()
        world.push(0..<10, to: world.subscribers[0], at: 1)
        world.run(until: 10.5)
        let pollCount = world.pollCount

        world.run(until: 110.5)

        #expect(world.pollCount - pollCount == 100)
    }

    @Test(arguments: seeds)
    func `every event arrives once, within the limits on requests, whatever fails`(seed: UInt64) throws {
        let world = try makeWorld(seed: seed, subscribers: 8, maxRequests: seed.isMultiple(of: 2) ? 6 : 64)
        world.hasRedis = true
        world.storeFailureRate = 0.1
        for id in world.subscribers {
            let failures: [DeliveryFailure] = [.noConnection, .status(500), .status(502), .timedOut]
            world.programs[id]?.downtime = 5 ..< .random(in: 6...60, using: &world.random)
            world.programs[id]?.failureWhileDown = try #require(failures.randomElement(using: &world.random))
            world.push(0..<40, to: id, at: .random(in: 0...10, using: &world.random), every: 0.2)
        }

        world.run(until: 240)

        for id in world.subscribers {
            #expect(world.deliveries(to: id).map(\.number).sorted() == Array(0..<40))
        }
        #expect(world.maxInFlight <= (seed.isMultiple(of: 2) ? 6 : 64))
        #expect(world.maxInFlightPerSubscriber <= 16)
    }

    @Test func `a subscriber gets its turn while others drain their backlogs through every slot`() throws {
        let world = try makeWorld(subscribers: 5, maxRequests: 4)
        for id in world.subscribers.dropLast() {
            world.programs[id]?.responseTime = 0.5...1
            world.push(0..<100, to: id, at: 1)
        }
        let latecomer = try #require(world.subscribers.last)

        world.push([0], to: latecomer, at: 20)
        world.run(until: 30)

        #expect(world.arrival(of: [0], at: latecomer) < 23)
    }

    @Test(arguments: seeds)
    func `retries that hang leave room for a new event`(seed: UInt64) throws {
        let world = try makeWorld(seed: seed)
        let id = world.subscribers[0]
        world.programs[id]?.failures = Dictionary(uniqueKeysWithValues: (0..<30).map { ($0, .timedOut) })
        world.push(0..<30, to: id, at: 1)
        // By then every event has had its first attempt, and the window has shrunk to four.
        let time = 330 + Double(seed) * 8

        world.push([30], to: id, at: time)
        world.run(until: time + 1)

        #expect(world.deliveries(to: id).map(\.number) == [30])
    }

    @Test func `a subscriber that fails in two ways still gets few requests`() throws {
        let world = try makeWorld()
        let id = world.subscribers[0]
        let failures = (0..<100).map { ($0, DeliveryFailure.status($0.isMultiple(of: 2) ? 500 : 502)) }
        world.programs[id]?.failures = Dictionary(uniqueKeysWithValues: failures)
        world.push(0..<100, to: id, at: 1)

        world.run(until: 160)

        #expect((1...200).contains(world.attempts.count { $0.start >= 60 }))
    }

    enum Remedy: CaseIterable {
        case retryHere
        case retryOnAnotherNode
        case newURL
    }

    @Test(arguments: Remedy.allCases)
    func `an operator need not wait for the next probe`(remedy: Remedy) throws {
        let world = try makeWorld()
        let id = world.subscribers[0]
        world.hasRedis = true
        world.programs[id]?.downtime = 0..<1000
        world.push(0..<10, to: id, at: 1)
        world.run(until: 200)
        // Probes are 25 seconds apart, so this is in the middle of a wait.
        world.run(until: try #require(world.attempts.last).end + 35)
        world.programs[id]?.downtime = 0..<0

        switch remedy {
        case .retryHere: world.post(.retryRequested(id))
        case .retryOnAnotherNode: world.lastRetry += 1
        case .newURL: world.directory = try Directory(subscribers: "{ id: s0, url: 'http://127.0.0.1:2/' }")
        }
        world.run(until: world.now + 3)

        #expect(!world.deliveries(to: id).isEmpty)
    }

    @Test func `a follower delivers from its disk, and from Redis only where the leader cannot`() throws {
        let world = try makeWorld(subscribers: 2)
        let (ours, theirs) = (world.subscribers[0], world.subscribers[1])
        let (follower, leader) = (NodeName("a"), NodeName("b"))
        world.hasRedis = true
        world.duty = DeliveryDuty(node: follower, leader: leader, candidates: [follower: [], leader: [ours]])
        world.push(0..<20, to: ours, at: 1)
        world.push(0..<20, to: theirs, at: 1)

        world.run(until: 10)

        #expect(world.deliveries(to: ours).count == 20)
        #expect(world.backlog(of: theirs, in: .disk).isEmpty)
        #expect(!world.backlog(of: theirs, in: .redis).isEmpty)
    }

    @Test func `a node leaves a subscriber that it does not know to the others`() throws {
        let world = try makeWorld()
        world.push([0], to: crm, at: 1)

        world.run(until: 3)

        #expect(world.attempts.isEmpty)
        #expect(world.undeliverable == [crm])
    }

    @Test func `nothing is sent once the node is stopping`() throws {
        let world = try makeWorld()
        world.push(0..<100, to: world.subscribers[0], at: 1)
        world.run(until: 2)

        world.post(.stopping)
        world.run(until: 20)

        #expect(try #require(world.attempts.map(\.start).max()) <= 2)
    }
}
