import Basics
package import FoundationEssentials

/// Decides when each of one subscriber's events is sent; it has no clock and does no I/O.
///
/// An event waits for the answer to the one before it, which keeps their order. But the events of one claim stop
/// waiting when the oldest of them is ten seconds old. So a slow answer holds up the others only that long, and a backlog
/// goes out sixteen at a time, even while new events keep coming.
package struct SendWindow<Event: Identifiable> {
    private struct Predecessor {
        let id: Event.ID
        let lateAt: Date
    }

    /// How many events may wait for their answers at once.
    let width = 16
    private let patience = Duration.seconds(10)

    private var unsent: [(event: Event, lateAt: Date)] = []
    private var sendingCount = 0
    private var predecessor: Predecessor?

    package init() {}

    /// Whether every event has been sent and answered.
    var isEmpty: Bool { unsent.isEmpty && sendingCount == 0 }

    /// How many more events it could send; zero until it has sent those that it has.
    package var room: Int { unsent.isEmpty ? width - sendingCount : 0 }

    /// Takes the events of one claim, in their order; they may be more than `room`.
    package mutating func add(_ events: [Event], receivedAt: (Event) -> Date, at now: Date) {
        // Another machine's clock may be ahead.
        let oldest = events.map(receivedAt).reduce(now, min)
        unsent += events.map { ($0, oldest + patience.inSeconds) }
    }

    /// The event to send now, if any; call `finish` when it has been answered, or has failed.
    package mutating func next(at now: Date) -> Event? {
        if let predecessor, now < predecessor.lateAt { return nil }
        guard !unsent.isEmpty, sendingCount < width else { return nil }

        let (event, lateAt) = unsent.removeFirst()
        predecessor = Predecessor(id: event.id, lateAt: lateAt)
        sendingCount += 1
        return event
    }

    /// Frees the place of an event that `next` has returned.
    package mutating func finish(_ id: Event.ID) {
        sendingCount -= 1
        if predecessor?.id == id {
            predecessor = nil
        }
    }
}
