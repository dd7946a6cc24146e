import FoundationEssentials
import Testing

@testable import Callbacks

@Suite struct LaneTests {
    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    private func events(_ count: Int, age: TimeInterval) -> [StoredEvent] {
        (0..<count).map { event($0, at: start - age) }
    }

    @Test func `it claims as many events as it can send`() {
        var lane = Lane()
        lane.add(events(lane.room(at: start), age: 60), at: start)
        var count = 0
        while lane.next(at: start) != nil {
            count += 1
        }

        #expect(count == 16)
        #expect(lane.room(at: start) == 0)
        lane.finish(event(3).id, failure: nil, at: start)
        #expect(lane.room(at: start + 1) == 1)
    }

    @Test func `a subscriber that is down gets only so many tries a second`() {
        var lane = Lane()
        var tries = 0
        while lane.room(at: start) > 0, tries < 1000 {
            lane.add(events(lane.room(at: start), age: 60), at: start)
            while let event = lane.next(at: start) {
                lane.finish(event.id, failure: .noConnection, at: start)
                tries += 1
            }
        }

        #expect(tries == 48)
        #expect(lane.room(at: start + 1) == 16)
        #expect(lane.room(at: start - 3600) == 16, "a clock that is set back must not prolong the rest")
    }

    @Test func `each kind of event in each place gets its turn`() {
        var lane = Lane()
        var turns: Set<String> = []
        for number in 1...4 {
            turns.insert("\(lane.nextTurn.sources[0]) \(lane.nextTurn.first)")
            lane.add([event(number)], at: start)
        }

        #expect(turns == ["disk new", "disk retries", "redis new", "redis retries"])
    }

    @Test(arguments: [(0.0, 1), (10, 5), (86_400, 25)])
    func `tries are a second apart at first, and never thirty`(age: TimeInterval, seconds: Int) {
        #expect(StoredEvent.backoff(receivedAt: start - age, now: start) == .seconds(seconds))
    }
}
