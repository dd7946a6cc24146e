import Callbacks
import FoundationEssentials
import Testing

@Suite struct SendWindowTests {
    private struct Event: Identifiable {
        let id: Int
        let age: TimeInterval
    }

    private struct Outcome {
        static let fast = Outcome(seconds: 1, isDelivered: true)
        static let slow = Outcome(seconds: 30, isDelivered: true)
        static let rejection = Outcome(seconds: 1, isDelivered: false)
        static let timeout = Outcome(seconds: 60, isDelivered: false)

        let seconds: TimeInterval
        let isDelivered: Bool
    }

    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    /// Returns a window holding one batch of events, numbered from 0.
    private func window(ages: [TimeInterval]) -> SendWindow<Event> {
        var window = SendWindow<Event>()
        let events = ages.enumerated().map { Event(id: $0, age: $1) }
        window.add(events, receivedAt: { start - $0.age }, at: start)
        return window
    }

    /// Sends a backlog in rounds and returns the number of events sent in each.
    ///
    /// All events in a round finish at the same time.
    private func windowSizes(forRounds rounds: [Outcome]) -> [Int] {
        var window = window(ages: Array(repeating: 60, count: 200))
        var now = start
        return rounds.map { outcome in
            let sent = Array(AnyIterator { window.next(at: now) })
            now += outcome.seconds
            for event in sent {
                window.finish(event.id, isDelivered: outcome.isDelivered, at: now)
            }
            return sent.count
        }
    }

    @Test func `an event waits for the response to the previous one`() {
        var window = window(ages: [0, 0])

        #expect(window.next(at: start)?.id == 0)
        #expect(window.next(at: start + 9) == nil)
        window.finish(0, isDelivered: true, at: start + 9)
        #expect(window.next(at: start + 9)?.id == 1)
    }

    @Test(arguments: [0, -3600.0])
    func `an event waits at most ten seconds, even with clock skew`(age: TimeInterval) {
        var window = window(ages: [age, age])
        _ = window.next(at: start)

        #expect(window.next(at: start + 10)?.id == 1)
    }

    @Test func `a backlog is sent sixteen events at a time`() {
        var window = window(ages: Array(repeating: 60, count: 100))
        for id in 0..<16 {
            #expect(window.next(at: start)?.id == id)
        }

        #expect(window.next(at: start + 30) == nil)
        window.finish(3, isDelivered: true, at: start + 30)
        #expect(window.next(at: start + 30)?.id == 16)
    }

    @Test func `the window shrinks to four if all events time out, and grows only on fast responses`() {
        let rounds: [Outcome] = [
            .fast, .rejection, .timeout, .timeout, .slow, .rejection, .fast, .fast, .fast, .fast,
        ]

        #expect(windowSizes(forRounds: rounds) == [16, 16, 16, 4, 4, 4, 4, 8, 16, 16])
    }

    @Test(arguments: [(1.0, 16), (30, 11)])
    func `a few timeouts shrink the window only after a slow response`(responseSeconds: TimeInterval, room: Int) {
        var window = window(ages: Array(repeating: 60, count: 6))
        let sent = Array(AnyIterator { window.next(at: start) })

        window.finish(sent[0].id, isDelivered: true, at: start + responseSeconds)
        for event in sent.dropFirst() {
            window.finish(event.id, isDelivered: false, at: start + 60)
        }

        #expect(window.availableSlots == room)
    }

    @Test func `new events in the same claim do not delay a backlog`() {
        var window = window(ages: [0, 0, 60])

        for id in 0...2 {
            #expect(window.next(at: start)?.id == id)
        }
    }
}
