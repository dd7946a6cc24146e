import Basics
package import FoundationEssentials

/// Schedules deliveries to one subscriber.
///
/// It does no I/O and never reads the clock.
///
/// To preserve order, each event waits for the response to the previous one. A claimed batch stops waiting once its
/// oldest event is ten seconds old. This limits the delay that a slow response can cause, and lets a backlog drain 16
/// events at a time, even while new events keep arriving.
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
    /// The threshold for treating a response as slow.
    ///
    /// A round of fast responses doubles the window, which can double response times. They must stay under the 60 s
    /// timeout.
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

    var inFlightCount: Int { sentAt.count }

    /// The number of free slots, or zero if events are still queued.
    package var availableSlots: Int { unsent.isEmpty ? size - sentAt.count : 0 }

    /// Queues a claimed batch in order, even if it exceeds `availableSlots`.
    package mutating func add(_ events: [Event], receivedAt: (Event) -> Date, at now: Date) {
        // Another machine's clock may be ahead.
        let oldest = events.map(receivedAt).reduce(now, min)
        unsent += events.map { ($0, oldest + maxOrderingDelay.inSeconds) }
    }

    /// Returns the next event to send, if any.
    ///
    /// Call `finish` when the delivery succeeds or fails.
    package mutating func next(at now: Date) -> Event? {
        if let predecessor, now < predecessor.lateAt { return nil }
        guard !unsent.isEmpty, sentAt.count < size else { return nil }

        let (event, lateAt) = unsent.removeFirst()
        predecessor = Predecessor(id: event.id, lateAt: lateAt)
        sentAt[event.id] = now
        return event
    }

    /// Frees the slot held by an event.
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
