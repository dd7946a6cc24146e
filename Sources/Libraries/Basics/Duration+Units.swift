extension Duration {
    /// Whole milliseconds, rounded towards zero.
    package var milliseconds: Int64 { Int64(attoseconds / 1_000_000_000_000_000) }
    /// Whole seconds, rounded towards zero.
    package var wholeSeconds: Int64 { milliseconds / 1000 }
    /// The duration in seconds, to the microsecond.
    package var inSeconds: Double { Double(Int64(attoseconds / 1_000_000_000_000)) / 1e6 }
    /// The duration, or zero if it is negative.
    package var atLeastZero: Duration { attoseconds < 0 ? .zero : self }

    /// Whether it exceeds `limit` in either direction.
    package func isAbove(_ limit: Duration) -> Bool { abs(attoseconds) > limit.attoseconds }

    /// `factor` times the duration, to the microsecond.
    package func scaled(by factor: Double) -> Duration { .microseconds(Int64((inSeconds * factor * 1e6).rounded())) }
}
