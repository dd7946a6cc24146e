import KeeperCore

/// The core's clock: the system's continuous clock, counted from the node's start.
struct NodeClock {
    private let origin = ContinuousClock.now

    var now: Instant { Instant(.now - origin) }

    /// Converts an instant to the system's clock, which the store and the HTTP client use for deadlines.
    func deadline(at instant: Instant) -> ContinuousClock.Instant {
        origin + instant.sinceOrigin
    }
}
