import FoundationEssentials
import Testing

@testable import Callbacks

@Suite struct LaneTests {
    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    private func events(_ count: Int, age: TimeInterval) -> [StoredEvent] {
        (0..<count).map { event($0, at: start - age) }
    }

    @Test func `a lane claims only as many events as it can send`() {
        var lane = Lane()
        lane.add(events(lane.nextClaim(at: start).limit, age: 60), at: start)
        var count = 0
        while lane.next(at: start) != nil {
            count += 1
        }

        #expect(count == 16)
        #expect(lane.nextClaim(at: start).limit == 0)
        lane.finish(event(3), failure: nil, at: start)
        #expect(lane.nextClaim(at: start + 1).limit == 1)
    }

    @Test func `attempts are rate limited while a subscriber is down`() {
        var lane = Lane()
        var attempts = 0
        while lane.nextClaim(at: start).limit > 0, attempts < 1000 {
            lane.add(events(lane.nextClaim(at: start).limit, age: 60), at: start)
            while let event = lane.next(at: start) {
                lane.finish(event, failure: .noConnection, at: start)
                attempts += 1
            }
        }

        #expect(attempts == 48)
        #expect(lane.nextClaim(at: start + 1).limit == 16)
        #expect(lane.nextClaim(at: start - 3600).limit == 16, "setting the clock back must not extend the pause")
    }

    @Test func `claims rotate through every source and kind of event`() {
        var lane = Lane()
        var turns: Set<String> = []
        for number in 1...4 {
            turns.insert("\(lane.sources[0]) \(lane.nextClaim(at: start).first)")
            lane.add([event(number)], at: start)
        }

        #expect(turns == ["disk new", "disk retries", "redis new", "redis retries"])
    }

    @Test(arguments: [(0.0, 1), (10, 5), (86_400, 25)])
    func `the backoff starts at one second and stays below thirty`(age: TimeInterval, seconds: Int) {
        #expect(StoredEvent.backoff(since: start - age, now: start) == .seconds(seconds))
    }
}
