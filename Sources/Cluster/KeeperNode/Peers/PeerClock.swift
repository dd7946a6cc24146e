import FoundationEssentials
import KeeperCore

/// An approximation of Unix time, so that nodes usually agree on it.
///
/// Unlike the system's clock, it is never set back. That would make old requests valid again after their nonces have
/// been discarded.
struct PeerClock {
    private let wallTimeAtStart = Instant.seconds(Date.now.timeIntervalSince1970)
    private let start = ContinuousClock.now

    var now: Instant { wallTimeAtStart + start.duration(to: .now) }
}
