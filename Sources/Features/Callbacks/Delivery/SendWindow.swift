import Basics
package import FoundationEssentials

/// Decides when each of one subscriber's events is sent; it has no clock and does no I/O.
///
/// An event waits for the answer to the one before it, which keeps their order. But the events of one claim stop
/// waiting when the oldest of them is ten seconds old. So a slow answer holds up the others only that long, and a backlog
/// goes out sixteen at a time, even while new events keep coming.
///
/// A slow program with one worker cannot answer sixteen before they time out. It would then spend its time on requests
/// that we have given up on, and never catch up. So each slow failure narrows the window by one if the window is full,
/// or the last answer was slow; each quick answer widens it. A program that merely hangs on a few events keeps the whole
/// window for the others.
package struct SendWindow<Event: Identifiable & Sendable>: Sendable where Event.ID: Sendable {
    private struct Predecessor {
        let id: Event.ID
        let lateAt: Date
    }

    private let minWidth = 4
    private let maxWidth = 16
    private let patience = Duration.seconds(10)
    /// A round of quick answers doubles the width, and with it their time, which must stay below the minute's timeout.
    private let slowAnswer = Duration.seconds(20)

    /// How many events may wait for their answers at once.
    private(set) var width: Int
    private var unsent: [(event: Event, lateAt: Date)] = []
    private var sentAt: [Event.ID: Date] = [:]
    private var predecessor: Predecessor?
    private var wasLastAnswerSlow = false

    package init() {
        width = maxWidth
    }

    /// Whether every event has been sent and answered.
    var isEmpty: Bool { unsent.isEmpty && sentAt.isEmpty }

    /// How many more events it could send; zero until it has sent those that it has.
    package var room: Int { unsent.isEmpty ? width - sentAt.count : 0 }

    /// Takes the events of one claim, in their order; they may be more than `room`.
    package mutating func add(_ events: [Event], receivedAt: (Event) -> Date, at now: Date) {
        // Another machine's clock may be ahead.
        let oldest = events.map(receivedAt).reduce(now, min)
        unsent += events.map { ($0, oldest + patience.inSeconds) }
    }

    /// The event to send now, if any; call `finish` when it has been answered, or has failed.
    package mutating func next(at now: Date) -> Event? {
        if let predecessor, now < predecessor.lateAt { return nil }
        guard !unsent.isEmpty, sentAt.count < width else { return nil }

        let (event, lateAt) = unsent.removeFirst()
        predecessor = Predecessor(id: event.id, lateAt: lateAt)
        sentAt[event.id] = now
        return event
    }

    /// Frees the place of an event that `next` has returned.
    package mutating func finish(_ id: Event.ID, isDelivered: Bool, at now: Date) {
        let wasFull = sentAt.count >= width
        guard let start = sentAt.removeValue(forKey: id) else { return }
        if predecessor?.id == id {
            predecessor = nil
        }

        let isSlow = now.timeIntervalSince(start) >= slowAnswer.inSeconds
        if isDelivered {
            wasLastAnswerSlow = isSlow
            if !isSlow {
                width = min(width + 1, maxWidth)
            }
        } else if isSlow, wasFull || wasLastAnswerSlow {
            width = max(width - 1, minWidth)
        }
    }
}
