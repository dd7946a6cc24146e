import FoundationEssentials
import KeeperStore
import Testing

@testable import WeChatCallbacks

@Suite struct LaneTests {
    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    private func events(_ count: Int, age: TimeInterval = 0) -> [StoredEvent] {
        (0..<count).map { StoredEvent(id: "\($0)", receivedAt: start - age, sealedMessage: "") }
    }

    @Test func `an event waits for the answer to the one before it`() {
        var lane = Lane()
        lane.add(events(2), at: start)

        #expect(lane.next(at: start)?.id == "0")
        #expect(lane.next(at: start + 9) == nil)
        lane.finish("0", isDelivered: true, at: start + 9)
        #expect(lane.next(at: start + 9)?.id == "1")
    }

    @Test(arguments: [0, -3600.0])
    func `it waits ten seconds at most, whatever another node's clock says`(age: TimeInterval) {
        var lane = Lane()
        lane.add(events(2, age: age), at: start)
        _ = lane.next(at: start)

        #expect(lane.next(at: start + 10)?.id == "1")
    }

    @Test func `a backlog goes out sixteen at a time`() {
        var lane = Lane()
        lane.add(events(lane.room(at: start), age: 60), at: start)
        var count = 0
        while lane.next(at: start) != nil {
            count += 1
        }

        #expect(count == 16)
        #expect(lane.room(at: start) == 0)
        lane.finish("3", isDelivered: true, at: start)
        #expect(lane.room(at: start + 1) == 1)
    }

    @Test func `new events that are claimed with a backlog do not hold it up`() {
        var lane = Lane()
        lane.add(events(2) + events(1, age: 60), at: start)

        for _ in 1...3 {
            #expect(lane.next(at: start) != nil)
        }
    }

    @Test func `a subscriber that is down gets only so many tries a second`() {
        var lane = Lane()
        var tries = 0
        while lane.room(at: start) > 0, tries < 1000 {
            lane.add(events(lane.room(at: start), age: 60), at: start)
            while let event = lane.next(at: start) {
                lane.finish(event.id, isDelivered: false, at: start)
                tries += 1
            }
        }

        #expect(tries == 48)
        #expect(lane.room(at: start + 1) == 16)
    }

    @Test(arguments: [(0.0, 1), (10, 5), (86_400, 25)])
    func `tries are a second apart at first, and never thirty`(age: TimeInterval, seconds: Int) {
        #expect(Lane.retryDelay(of: events(1, age: age)[0], at: start) == .seconds(seconds))
    }
}
