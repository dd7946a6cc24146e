import Testing

@testable import KeeperStore

@Suite struct RecentArrivalsTests {
    private let start = ContinuousClock.now

    @Test func `a new connection gets the last ten seconds again, until it has confirmed them`() {
        var recent = RecentArrivals()
        #expect(recent.takeDoubtful(for: 1).isEmpty)
        recent.confirm([arrival(1)], addedThrough: 1, at: start)
        recent.confirm([arrival(2)], addedThrough: 1, at: start + .seconds(11))

        recent.putBack(recent.takeDoubtful(for: 2))
        let again = recent.takeDoubtful(for: 2)
        #expect(again.map(\.mark) == [eventID(2)])

        recent.confirm(again, addedThrough: 2, at: start + .seconds(60))
        #expect(recent.takeDoubtful(for: 2).isEmpty)
    }

    @Test func `what the old master confirms late is added again at once`() {
        var recent = RecentArrivals()
        #expect(recent.takeDoubtful(for: 2).isEmpty)
        recent.confirm([arrival(2)], addedThrough: 2, at: start)
        recent.confirm([arrival(1)], addedThrough: 1, at: start)

        #expect(recent.takeDoubtful(for: 2).map(\.mark) == [eventID(1)])
    }
}
