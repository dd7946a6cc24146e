/// A moment on a node's monotonic clock or, where a comment says so, on the store's clock.
///
/// The core never reads a clock: `now` is an argument of everything that needs it. A node counts from its own start,
/// the store from 1970.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Instant: Hashable, Comparable, Codable, Sendable {
    private var nanoseconds: Int64

    /// The clock's zero, which is always in the past: what is due then is due at once, and what ends then is over.
    package static var origin: Instant { Instant(nanoseconds: 0) }
    /// Later than anything that happens, with room left for arithmetic.
    package static var never: Instant { Instant(nanoseconds: 1 << 62) }

    package var sinceOrigin: Duration { self - .origin }

    package static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

    package static func + (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds + Instant(duration).nanoseconds)
    }

    package static func - (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds - Instant(duration).nanoseconds)
    }

    /// The time from `right` to `left`; negative if `left` is earlier.
    package static func - (left: Instant, right: Instant) -> Duration {
        Duration(attoseconds: Int128(left.nanoseconds - right.nanoseconds) * 1_000_000_000)
    }
}

extension Instant {
    /// The moment `sinceOrigin` after the clock's zero; at most 290 years.
    package init(_ sinceOrigin: Duration) {
        self.init(nanoseconds: Int64(sinceOrigin.attoseconds / 1_000_000_000))
    }

    /// The moment that many seconds after the clock's zero.
    package static func seconds(_ seconds: Double) -> Instant {
        Instant(nanoseconds: Int64((seconds * 1e9).rounded()))
    }
}
