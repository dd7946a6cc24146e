import Basics
import FoundationEssentials

/// Decides when to claim and send a subscriber's events.
///
/// It does no I/O and never reads the clock.
struct Lane {
    enum Source {
        case disk
        case redis
    }

    /// How often a busy node looks for due events.
    static let pollPeriod = Duration.milliseconds(100)
    /// After this many failures the lane pauses for the rest of the second, to avoid spinning while a subscriber is
    /// down.
    private static let maxFailuresPerSecond = 48
    /// Claims rotate through these priorities, so that no kind of event can starve another.
    private static let turns: [(sources: [Source], first: Claim.Kind)] = [
        ([.redis, .disk], .new), ([.disk, .redis], .retries), ([.disk, .redis], .new), ([.redis, .disk], .retries),
    ]

    private var window = SendWindow<StoredEvent>()
    private(set) var lastClaim = Date.distantPast
    private var turn = 0
    private var failureCount = 0
    /// The second that `failureCount` applies to.
    private var failureSecond = 0
    /// Whether the last request timed out.
    private(set) var isHanging = false

    /// The order in which the next claim tries the sources, and the kind of event that it prefers.
    var nextTurn: (sources: [Source], first: Claim.Kind) { Self.turns[turn] }

    /// Whether there is nothing to send and nothing in flight.
    var isIdle: Bool { window.isEmpty }

    /// How many events to claim now.
    func availableSlots(at now: Date) -> Int {
        let isBackingOff = failureCount >= Self.maxFailuresPerSecond && now.unixSeconds == failureSecond
        // A claim costs the store about the same for one event as for eight.
        let shouldClaim = window.availableSlots >= window.size / 2 || now >= lastClaim + Self.pollPeriod.inSeconds
        return shouldClaim && !isBackingOff ? window.availableSlots : 0
    }

    /// Adds the events that a claim returned.
    mutating func add(_ events: [StoredEvent], at now: Date) {
        lastClaim = now
        if !events.isEmpty {
            turn = (turn + 1) % Self.turns.count
        }
        window.add(events, receivedAt: \.receivedAt, at: now)
    }

    /// Returns the next event to send, if any.
    ///
    /// The event is in flight until you call `finish`.
    mutating func next(at now: Date) -> StoredEvent? {
        window.next(at: now)
    }

    mutating func finish(_ eventID: String, failure: DeliveryFailure?, at now: Date) {
        window.finish(eventID, isDelivered: failure == nil, at: now)
        isHanging = failure == .timedOut
        guard failure != nil else { return }

        if now.unixSeconds != failureSecond {
            failureCount = 0
            failureSecond = now.unixSeconds
        }
        failureCount += 1
    }
}
