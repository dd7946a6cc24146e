extension Duration {
    private static var attosecondsPerMillisecond: Int128 { 1_000_000_000_000_000 }
    private static var attosecondsPerMicrosecond: Int128 { 1_000_000_000_000 }

    /// The duration in whole milliseconds, rounded towards zero.
    package var milliseconds: Int64 { Int64(attoseconds / Self.attosecondsPerMillisecond) }

    /// The duration in whole seconds, rounded towards zero.
    package var wholeSeconds: Int64 { milliseconds / 1000 }

    /// The duration in seconds, to the microsecond.
    package var inSeconds: Double {
        let microseconds = Int64(attoseconds / Self.attosecondsPerMicrosecond)
        return Double(microseconds) / 1e6
    }

    /// The duration, or zero if it is negative.
    package var atLeastZero: Duration { attoseconds < 0 ? .zero : self }

    /// Whether the duration's absolute value exceeds `limit`.
    package func isAbove(_ limit: Duration) -> Bool { abs(attoseconds) > limit.attoseconds }

    /// Returns `factor` times the duration, to the microsecond.
    package func scaled(by factor: Double) -> Duration {
        let microseconds = inSeconds * factor * 1e6
        return .microseconds(Int64(microseconds.rounded()))
    }
}
