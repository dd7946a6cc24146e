import FoundationEssentials
import KeeperCore

/// The core's clock: the system's continuous clock, counted from the node's start.
struct NodeClock {
    private let origin = ContinuousClock.now

    var now: Instant { Instant(.now - origin) }

    /// How far Unix time is ahead of this clock, which changes when the time of day jumps.
    var wallOffset: Duration { Instant.seconds(Date.now.timeIntervalSince1970) - now }

    /// Converts an instant to the system's clock, which the store and the HTTP client use for deadlines.
    func deadline(at instant: Instant) -> ContinuousClock.Instant {
        origin + instant.sinceOrigin
    }
}
