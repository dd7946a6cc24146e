/// A point in time on a node's monotonic clock or, where a comment says so, on the store's clock.
///
/// The core never reads a clock. Everything that needs the time takes `now` as an argument. A node counts from its own
/// start, and the store from 1970.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Instant: Hashable, Comparable, Codable, Sendable {
    private var nanoseconds: Int64

    /// The clock's zero, which is always in the past.
    ///
    /// As a due time it means "immediately", and as an end time "already over".
    package static var origin: Instant { Instant(nanoseconds: 0) }
    /// A time later than any real one, with enough headroom for arithmetic.
    package static var never: Instant { Instant(nanoseconds: 1 << 62) }

    package var sinceOrigin: Duration { self - .origin }

    package static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

    package static func + (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds + Instant(duration).nanoseconds)
    }

    package static func - (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds - Instant(duration).nanoseconds)
    }

    /// Returns the time from `right` to `left`.
    ///
    /// The result is negative if `left` is earlier.
    package static func - (left: Instant, right: Instant) -> Duration {
        Duration(attoseconds: Int128(left.nanoseconds - right.nanoseconds) * 1_000_000_000)
    }
}

extension Instant {
    /// Creates an instant at the given offset from the clock's origin.
    ///
    /// The offset must not exceed 290 years.
    package init(_ sinceOrigin: Duration) {
        self.init(nanoseconds: Int64(sinceOrigin.attoseconds / 1_000_000_000))
    }

    /// The instant that is this many seconds after the clock's zero.
    package static func seconds(_ seconds: Double) -> Instant {
        Instant(nanoseconds: Int64((seconds * 1e9).rounded()))
    }
}
