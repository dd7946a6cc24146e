import Basics
import FoundationEssentials
import KeeperStore

/// Decides when one subscriber's events are claimed and tried again; it has no clock and does no I/O.
struct Lane {
    /// How long an event is tried.
    static let maxAge = Duration.seconds(3 * 86_400)
    /// How soon a lane looks at its queue again.
    static let pollPeriod = Duration.milliseconds(100)
    /// After so many, the lane pauses for the rest of the second, or it would spin on a subscriber that is down.
    private static let maxFailuresPerSecond = 48

    private(set) var window: SendWindow<StoredEvent>
    private var nextPoll = Date.distantPast
    /// Whether the last claim brought all that it asked for.
    private var hasMore = false
    private var failureCount = 0
    private var failuresCountUntil = Date.distantPast

    init(window: SendWindow<StoredEvent> = SendWindow()) {
        self.window = window
    }

    /// How long an event waits for its next try: half its age, but one second at least.
    ///
    /// The longest wait leaves a margin below the 30 seconds that we promise.
    static func retryDelay(of event: StoredEvent, at now: Date) -> Duration {
        let age = Duration.seconds(now.timeIntervalSince(event.receivedAt))
        return min(max(age / 2, .seconds(1)), .seconds(25))
    }

    /// Whether it has nothing to send, to wait for, or to remember.
    func isIdle(at now: Date) -> Bool {
        window.isEmpty && !isResting(at: now)
    }

    /// How many events to claim now.
    func room(at now: Date) -> Int {
        guard !isResting(at: now) else { return 0 }
        // A claim costs the store about the same for one event as for eight.
        let isWorthAClaim = hasMore && window.room >= window.width / 2
        return isWorthAClaim || now >= nextPoll ? window.room : 0
    }

    /// Takes the events that a claim for `room` has brought.
    mutating func add(_ events: [StoredEvent], at now: Date) {
        hasMore = events.count >= window.room
        nextPoll = now + Self.pollPeriod.inSeconds
        window.add(events, receivedAt: \.receivedAt, at: now)
    }

    /// The event to send now, if any; call `finish` when it has been answered.
    mutating func next(at now: Date) -> StoredEvent? {
        window.next(at: now)
    }

    mutating func finish(_ eventID: String, isDelivered: Bool, at now: Date) {
        window.finish(eventID, isDelivered: isDelivered, at: now)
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
