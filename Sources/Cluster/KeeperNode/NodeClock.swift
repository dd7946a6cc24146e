import KeeperCore

/// The core's time: the system's continuous clock, counted from the node's start.
struct NodeClock {
    private let origin = ContinuousClock.now

    var now: Instant { Instant(.now - origin) }

    /// The same moment on the system's clock, as the store and the HTTP client take it.
    func deadline(at instant: Instant) -> ContinuousClock.Instant {
        origin + instant.sinceOrigin
    }
}
