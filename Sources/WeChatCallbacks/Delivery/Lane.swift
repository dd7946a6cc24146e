import Basics
import FoundationEssentials
import KeeperStore

/// Decides when each of one subscriber's events is sent; it has no clock and does no I/O.
///
/// An event waits for the answer to the one before it, which keeps their order. But the events of one claim stop
/// waiting when the oldest of them is ten seconds old. So a slow answer holds up the others only that long, and a backlog
/// goes out sixteen at a time, even while new events keep coming.
struct Lane {
    private struct Predecessor {
        let id: String
        let lateAt: Date
    }

    static let width = 16
    static let patience = Duration.seconds(10)
    /// How long an event is tried.
    static let maxAge = Duration.seconds(3 * 86_400)
    /// How soon a lane looks at its queue again.
    static let pollPeriod = Duration.milliseconds(100)
    /// After so many, the lane pauses for the rest of the second, or it would spin on a subscriber that is down.
    private static let maxFailuresPerSecond = 48

    private var unsent: [(event: StoredEvent, lateAt: Date)] = []
    private var sendingCount = 0
    private var predecessor: Predecessor?
    private var nextPoll = Date.distantPast
    /// Whether the last claim brought all that it asked for.
    private var hasMore = false
    private var failureCount = 0
    private var failuresCountUntil = Date.distantPast

    /// How long an event waits for its next try: half its age, but one second at least.
    ///
    /// The longest wait leaves a margin below the 30 seconds that we promise.
    static func retryDelay(of event: StoredEvent, at now: Date) -> Duration {
        let age = Duration.seconds(now.timeIntervalSince(event.receivedAt))
        return min(max(age / 2, .seconds(1)), .seconds(25))
    }

    /// Whether it has nothing to send, to wait for, or to remember.
    func isIdle(at now: Date) -> Bool {
        unsent.isEmpty && sendingCount == 0 && !isResting(at: now)
    }

    /// How many events to claim now.
    func room(at now: Date) -> Int {
        guard unsent.isEmpty, !isResting(at: now) else { return 0 }
        let room = Self.width - sendingCount
        // A claim costs the store about the same for one event as for eight.
        let isWorthAClaim = hasMore && room >= Self.width / 2
        return isWorthAClaim || now >= nextPoll ? room : 0
    }

    /// Takes the events that a claim for `room` has brought.
    mutating func add(_ events: [StoredEvent], at now: Date) {
        hasMore = events.count >= Self.width - sendingCount
        nextPoll = now + Self.pollPeriod.inSeconds
        // Another node's clock may be ahead.
        let oldest = events.map(\.receivedAt).reduce(now, min)
        unsent += events.map { ($0, oldest + Self.patience.inSeconds) }
    }

    /// The event to send now, if any; call `finish` when it has been answered.
    mutating func next(at now: Date) -> StoredEvent? {
        if let predecessor, now < predecessor.lateAt { return nil }
        guard !unsent.isEmpty else { return nil }

        let (event, lateAt) = unsent.removeFirst()
        predecessor = Predecessor(id: event.id, lateAt: lateAt)
        sendingCount += 1
        return event
    }

    mutating func finish(_ eventID: String, isDelivered: Bool, at now: Date) {
        sendingCount -= 1
        if predecessor?.id == eventID {
            predecessor = nil
        }
        guard !isDelivered else { return }

        if now >= failuresCountUntil {
            failureCount = 0
            failuresCountUntil = now + 1
        }
        failureCount += 1
    }

    private func isResting(at now: Date) -> Bool {
        failureCount >= Self.maxFailuresPerSecond && now < failuresCountUntil
    }
}
