import TestSupport
import Testing

@testable import Alarms
@testable import KeeperCore

/// Tests what the chat hears from a whole cluster.
@Suite struct NotifierTests {
    private static let seeds: Range<UInt64> = 0..<(isLongRun ? 3000 : 40)

    private var world = AlarmWorld(seed: 1)

    // MARK: Random worlds

    @Test func `a lasting fault is announced if any node that knows of it can send`() {
        for seed in Self.seeds {
            var world = AlarmWorld(seed: seed, nodeCount: 2 + Int(seed % 4))
            let indices = 0...world.nodes.count - 1
            let sender = world.number(in: indices)
            let fault = AlarmWorld.alarm("fault", isUrgent: seed.isMultiple(of: 2))
            for index in indices where index == sender || world.number(in: 0...1) == 1 {
                world.nodes[index].faults = [fault]
                if index != sender {
                    world.nodes[index].webhookFailure = seed.isMultiple(of: 3) ? .unknown : .failed
                }
            }

            while world.now < 400 {
                let index = world.number(in: indices)
                if world.number(in: 0...1) == 1 {
                    world.nodes[index].isolatedUntil = world.now + world.number(in: 1...200)
                } else if index != sender {
                    world.restart(index, downFor: world.number(in: 1...100))
                }
                world.run(for: world.number(in: 1...40))
            }

            #expect(world.posts(about: "fault").last == .raised, "seed \(seed)")
        }
    }

    @Test func `while the nodes reach each other, each fault gets one alarm and one all-clear`() {
        for seed in Self.seeds {
            var world = AlarmWorld(seed: seed, nodeCount: 2 + Int(seed % 4))
            let indices = 0...world.nodes.count - 1
            let knowing = world.number(in: indices)
            var own: [Alarm] = []
            var shared: [Alarm] = []

            for number in 0..<8 {
                let alarm = AlarmWorld.alarm("fault\(number)", isUrgent: world.number(in: 0...1) == 1)
                if number.isMultiple(of: 3) {
                    own.append(alarm.about(world.nodes[knowing].name))
                } else {
                    shared.append(alarm)
                }
                // The nodes notice a fault at different times.
                for index in indices.shuffled(using: &world.random) {
                    world.nodes[index].faults = shared + (index == knowing ? own : [])
                    world.restart(world.number(in: indices), downFor: 1)
                    world.run(for: world.number(in: 10...20))
                }
            }
            world.run(for: 200)
            world.setFaultsEverywhere([])
            for index in indices {
                world.run(for: world.number(in: 10...40))
                world.restart(index)
            }
            world.run(for: 200)

            for number in 0..<8 {
                #expect(world.posts(about: "fault\(number)") == [.raised, .cleared], "seed \(seed)")
            }
        }
    }

    // MARK: Particular faults

    @Test(arguments: [Webhook.Delivery.Outcome.failed, .unknown])
    mutating func `the next node sends within 30 seconds if the first cannot`(failure: Webhook.Delivery.Outcome) {
        world.nodes[0].webhookFailure = failure
        world.setFaultsEverywhere([AlarmWorld.alarm("fault", isUrgent: true)])

        world.run(for: 30)
        #expect(world.posts(about: "fault") == [.raised])
        world.run(for: 600)
        #expect(world.posts(about: "fault") == [.raised])
    }

    @Test mutating func `a node clears its webhook's alarm by itself`() {
        world.nodes[0].webhookFailure = .failed
        world.setFaultsEverywhere([AlarmWorld.alarm("fault", isUrgent: true)])
        world.run(for: 600)
        world.restart(0)
        world.run(for: 200)
        #expect(world.posts(about: "webhook-failing") == [.raised])

        world.nodes[0].webhookFailure = nil
        world.run(for: 600)
        #expect(world.posts(about: "webhook-failing") == [.raised, .cleared])
    }

    @Test mutating func `a node that loses the internet and gets it back causes two messages`() {
        world.nodes[0].webhookFailure = .failed
        world.nodes[0].faults = [AlarmWorld.alarm("node-cannot-reach-wechat").about(world.nodes[0].name)]
        world.run(for: 300)

        world.nodes[0].webhookFailure = nil
        world.nodes[0].faults = []
        world.run(for: 900)

        #expect(world.chat.map(\.state) == [.raised, .cleared])
    }

    @Test mutating func `losing sight of a node sends no all-clear for its fault`() {
        world.nodes[2].faults = [AlarmWorld.alarm("fault").about(world.nodes[2].name)]
        world.run(for: 120)

        world.restart(2, downFor: 1000)
        world.run(for: 900)

        #expect(world.posts(about: "fault") == [.raised])
    }

    @Test mutating func `a fault that only a node without a webhook can see is announced`() {
        world.nodes[1].webhookFailure = .failed
        world.nodes[1].faults = [AlarmWorld.alarm("fault")]
        world.nodes[1].faults[0].isRelayed = true

        world.run(for: 120)

        #expect(world.posts(about: "fault") == [.raised])
    }

    @Test mutating func `a broken link gets no all-clear because the node at its other end has died`() {
        var link = AlarmWorld.alarm("link").about(world.nodes[0].name)
        link.subject.name = world.nodes[2].name.rawValue
        world.nodes[0].faults = [link]
        world.run(for: 120)

        world.restart(2, downFor: 1000)
        world.nodes[0].faults = []
        world.run(for: 900)

        #expect(world.posts(about: "link") == [.raised])
    }

    @Test mutating func `the log survives a restart of all nodes`() {
        world.setFaultsEverywhere([AlarmWorld.alarm("fault")])
        world.run(for: 120)

        for index in world.nodes.indices {
            world.restart(index)
        }
        world.run(for: 300)
        world.setFaultsEverywhere([])
        world.run(for: 120)

        #expect(world.posts(about: "fault") == [.raised, .cleared])
    }
}
