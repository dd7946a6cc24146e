import FoundationEssentials
import KeeperCore

/// Roughly the time since 1970, so that nodes usually agree on it.
///
/// Unlike the system's clock it is never set back, which would make requests valid again whose nonces are forgotten.
struct PeerClock {
    private let wallTimeAtStart = Instant.seconds(Date.now.timeIntervalSince1970)
    private let start = ContinuousClock.now

    var now: Instant { wallTimeAtStart + start.duration(to: .now) }
}
