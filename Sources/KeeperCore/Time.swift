/// A moment on a node's monotonic clock or, where a comment says so, on the store's clock.
///
/// The core never reads a clock: `now` is an argument of everything that needs it. A node counts from its own start,
/// the store from 1970.
public struct Instant: Hashable, Comparable, Codable, Sendable {
    private var nanoseconds: Int64

    /// The clock's zero.
    public static var origin: Instant { Instant(nanoseconds: 0) }
    /// Later than anything that happens, with room left for arithmetic.
    public static var never: Instant { Instant(nanoseconds: 1 << 62) }

    /// The time since the clock's zero.
    public var sinceOrigin: Duration { self - .origin }

    /// Whether `left` comes first.
    public static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

    /// The moment `duration` later.
    public static func + (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds + Instant(duration).nanoseconds)
    }

    /// The moment `duration` earlier.
    public static func - (left: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: left.nanoseconds - Instant(duration).nanoseconds)
    }

    /// The time from `right` to `left`; negative if `left` is earlier.
    public static func - (left: Instant, right: Instant) -> Duration {
        Duration(attoseconds: Int128(left.nanoseconds - right.nanoseconds) * 1_000_000_000)
    }
}

extension Instant {
    /// The moment `sinceOrigin` after the clock's zero; at most 290 years.
    public init(_ sinceOrigin: Duration) { nanoseconds = Int64(sinceOrigin.attoseconds / 1_000_000_000) }

    /// The moment that many seconds after the clock's zero.
    public static func seconds(_ seconds: Double) -> Instant { Instant(nanoseconds: Int64((seconds * 1e9).rounded())) }
}

extension Duration {
    /// Whole milliseconds, rounded towards zero.
    public var milliseconds: Int64 { Int64(attoseconds / 1_000_000_000_000_000) }
    /// Whole seconds, rounded towards zero.
    public var wholeSeconds: Int64 { milliseconds / 1000 }
    /// The duration in seconds, to the microsecond.
    public var inSeconds: Double { Double(Int64(attoseconds / 1_000_000_000_000)) / 1e6 }
    /// The duration, or zero if it is negative.
    public var atLeastZero: Duration { attoseconds < 0 ? .zero : self }

    /// Whether it exceeds `limit` in either direction.
    func isAbove(_ limit: Duration) -> Bool { abs(attoseconds) > limit.attoseconds }

    /// `factor` times the duration, to the microsecond.
    public func scaled(by factor: Double) -> Duration { .microseconds(Int64((inSeconds * factor * 1e6).rounded())) }
}

/// A seeded generator, so that a simulated world can be replayed; not for secrets.
public struct SplitMix64: RandomNumberGenerator, Sendable {
    private var state: UInt64

    /// Starts the sequence that belongs to `seed`.
    public init(seed: UInt64) { state = seed }

    /// The next 64 bits.
    public mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// A number in `0..<1`.
    public mutating func nextUnit() -> Double { Double(next() >> 11) * 0x1p-53 }
}
