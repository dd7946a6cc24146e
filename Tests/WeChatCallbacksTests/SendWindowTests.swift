import FoundationEssentials
import Testing
import WeChatCallbacks

@Suite struct SendWindowTests {
    private struct Event: Identifiable {
        let id: Int
        let age: TimeInterval
    }

    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    /// A window with one claim, whose events are numbered from 0.
    private func window(ages: [TimeInterval]) -> SendWindow<Event> {
        var window = SendWindow<Event>()
        let events = ages.enumerated().map { Event(id: $0, age: $1) }
        window.add(events, receivedAt: { start - $0.age }, at: start)
        return window
    }

    @Test func `an event waits for the answer to the one before it`() {
        var window = window(ages: [0, 0])

        #expect(window.next(at: start)?.id == 0)
        #expect(window.next(at: start + 9) == nil)
        window.finish(0)
        #expect(window.next(at: start + 9)?.id == 1)
    }

    @Test(arguments: [0, -3600.0])
    func `it waits ten seconds at most, whatever another machine's clock says`(age: TimeInterval) {
        var window = window(ages: [age, age])
        _ = window.next(at: start)

        #expect(window.next(at: start + 10)?.id == 1)
    }

    @Test func `a backlog goes out sixteen at a time, however long the answers take`() {
        var window = window(ages: Array(repeating: 60, count: 100))
        for id in 0..<16 {
            #expect(window.next(at: start)?.id == id)
        }

        #expect(window.next(at: start + 3600) == nil)
        window.finish(3)
        #expect(window.next(at: start + 3600)?.id == 16)
    }

    @Test func `new events that are claimed with a backlog do not hold it up`() {
        var window = window(ages: [0, 0, 60])

        for id in 0...2 {
            #expect(window.next(at: start)?.id == id)
        }
    }
}
