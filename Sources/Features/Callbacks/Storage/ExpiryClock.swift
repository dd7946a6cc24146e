import Basics
import FoundationEssentials

/// The time of day by which events expire, without forward jumps.
///
/// A clock that is wrong for a moment must not delete events. A jump is accepted after `StoredEvent.maxAge`, when the
/// events from before it have expired either way.
struct ExpiryClock {
    /// A smaller step is an ordinary correction.
    private static let tolerance: TimeInterval = 60

    private var lastAccepted: (time: Date, at: ContinuousClock.Instant)?

    /// Returns `timeOfDay`, or what it would be if it had not jumped.
    mutating func time(given timeOfDay: Date, at now: ContinuousClock.Instant) -> Date {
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
