import Basics
import FoundationEssentials

/// The time of day by which events expire, without forward jumps.
///
/// A clock that is wrong for a moment must not delete events. A jump is accepted after `StoredEvent.maxAge`, when the
/// events from before it have expired either way.
///
/// A node that has just started cannot tell a wrong clock from a long downtime. In both cases its events deserve another
/// attempt, so nothing expires during its first hour.
struct ExpiryClock {
    /// A smaller step is an ordinary correction.
    private static let tolerance: TimeInterval = 60
    private static let gracePeriod = Duration.seconds(3600)
    private static let beforeAllEvents = Date(unixMilliseconds: 0)

    private let startedAt = ContinuousClock.now
    private var lastAccepted: (time: Date, at: ContinuousClock.Instant)?

    /// Returns the time to compare the events' expiry with.
    mutating func time(given timeOfDay: Date, at now: ContinuousClock.Instant) -> Date {
        let time = withoutJumps(timeOfDay, at: now)
        return now < startedAt + Self.gracePeriod ? Self.beforeAllEvents : time
    }

    private mutating func withoutJumps(_ timeOfDay: Date, at now: ContinuousClock.Instant) -> Date {
        if let lastAccepted {
            let elapsed = now - lastAccepted.at
            let expected = lastAccepted.time + elapsed.inSeconds
            let hasJumped = timeOfDay > expected + Self.tolerance
            if hasJumped, elapsed < StoredEvent.maxAge { return expected }
        }
        lastAccepted = (timeOfDay, now)
        return timeOfDay
    }
}
