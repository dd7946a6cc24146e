import Basics
package import FoundationEssentials

/// Decides when each of one subscriber's events is sent, without a clock or any I/O.
///
/// To preserve order, each event waits for the response to the previous one. But the events of one claim stop waiting
/// once the oldest of them is ten seconds old. So a slow response delays the others only that long, and a backlog is
/// sent 16 at a time, even while new events keep arriving.
///
/// A slow subscriber with a single worker cannot handle 16 requests before they time out. It would spend its time on
/// requests that we have abandoned, and never catch up. So a slow failure shrinks the window by one if the window is
/// full or the last response was slow, and each fast response grows it by one. A subscriber that hangs on only a few
/// events keeps the full window for the rest.
package struct SendWindow<Event: Identifiable & Sendable>: Sendable where Event.ID: Sendable {
    private struct Predecessor {
        let id: Event.ID
        let lateAt: Date
    }

    private let minSize = 4
    private let maxSize = 16
    private let maxOrderingDelay = Duration.seconds(10)
    /// A round of fast responses doubles the width and so the response time, which must stay below the 60 s timeout.
    private let slowResponse = Duration.seconds(20)

    /// How many events may be in flight at once.
    private(set) var size: Int
    private var unsent: [(event: Event, lateAt: Date)] = []
    private var sentAt: [Event.ID: Date] = [:]
    private var predecessor: Predecessor?
    private var wasLastResponseSlow = false

    package init() {
        size = maxSize
    }

    /// Whether every event has been sent and has finished.
    var isEmpty: Bool { unsent.isEmpty && sentAt.isEmpty }

    /// How many more events could be sent, which is zero while any are still unsent.
    package var availableSlots: Int { unsent.isEmpty ? size - sentAt.count : 0 }

    /// Adds the events of one claim in order, even if there are more than `availableSlots`.
    package mutating func add(_ events: [Event], receivedAt: (Event) -> Date, at now: Date) {
        // Another machine's clock may be ahead.
        let oldest = events.map(receivedAt).reduce(now, min)
        unsent += events.map { ($0, oldest + maxOrderingDelay.inSeconds) }
    }

    /// Returns the event to send now, if any, for which you must call `finish` once it succeeds or fails.
    package mutating func next(at now: Date) -> Event? {
        if let predecessor, now < predecessor.lateAt { return nil }
        guard !unsent.isEmpty, sentAt.count < size else { return nil }

        let (event, lateAt) = unsent.removeFirst()
        predecessor = Predecessor(id: event.id, lateAt: lateAt)
        sentAt[event.id] = now
        return event
    }

    /// Frees the place of an event that `next` returned.
    package mutating func finish(_ id: Event.ID, isDelivered: Bool, at now: Date) {
        let wasFull = sentAt.count >= size
        guard let start = sentAt.removeValue(forKey: id) else { return }
        if predecessor?.id == id {
            predecessor = nil
        }

        let isSlow = now.timeIntervalSince(start) >= slowResponse.inSeconds
        if isDelivered {
            wasLastResponseSlow = isSlow
            if !isSlow {
                size = min(size + 1, maxSize)
            }
        } else if isSlow, wasFull || wasLastResponseSlow {
            size = max(size - 1, minSize)
        }
    }
}
