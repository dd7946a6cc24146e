import FoundationEssentials
import KeeperCore

/// An approximation of Unix time, so that nodes usually agree on it.
///
/// Unlike the system clock, it never goes backwards. If it did, old requests would become valid again after their
/// nonces had been discarded.
struct PeerClock {
    private let wallTimeAtStart = Instant.seconds(Date.now.timeIntervalSince1970)
    private let start = ContinuousClock.now

    var now: Instant { wallTimeAtStart + start.duration(to: .now) }
}
