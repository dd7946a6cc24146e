/// A moment on a node's monotonic clock or, where a comment says so, on the store's clock.
///
/// The core never reads a clock: `now` is an argument of everything that needs it. A node counts from its own start,
/// the store from 1970.
package struct Instant: Hashable, Comparable, Codable, Sendable {
    private var nanoseconds: Int64

    /// The clock's zero.
    package static var origin: Instant { Instant(nanoseconds: 0) }
    /// Later than anything that happens, with room left for arithmetic.
    package static var never: Instant { Instant(nanoseconds: 1 << 62) }

    /// The time since the clock's zero.
    package var sinceOrigin: Duration { self - .origin }

    /// Whether `left` comes first.
    package static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

    /// The moment `duration` later.
    package static func + (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds + Instant(duration).nanoseconds)
    }

    /// The moment `duration` earlier.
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
    package init(_ sinceOrigin: Duration) { nanoseconds = Int64(sinceOrigin.attoseconds / 1_000_000_000) }

    /// The moment that many seconds after the clock's zero.
    package static func seconds(_ seconds: Double) -> Instant { Instant(nanoseconds: Int64((seconds * 1e9).rounded())) }
}

/// A seeded generator, so that a simulated world can be replayed; not for secrets.
package struct SplitMix64: RandomNumberGenerator, Sendable {
    private var state: UInt64

    /// Starts the sequence that belongs to `seed`.
    package init(seed: UInt64) { state = seed }

    /// The next 64 bits.
    package mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// A number in `0..<1`.
    package mutating func nextUnit() -> Double { Double(next() >> 11) * 0x1p-53 }
}
