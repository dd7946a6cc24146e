package import FoundationEssentials

/// Conversions between `Date` and Unix timestamps.
///
/// Timestamps may come from untrusted sources, so they are clamped to the years 1970 to 9999 to prevent overflow.
extension Date {
    private static let maxUnixMilliseconds = 253_402_200_000_000

    package init(unixMilliseconds: Int) {
        self.init(timeIntervalSince1970: Double(min(max(0, unixMilliseconds), Self.maxUnixMilliseconds)) / 1000)
    }

    package init(unixSeconds: Int) {
        self.init(unixMilliseconds: min(max(0, unixSeconds), Self.maxUnixMilliseconds / 1000) * 1000)
    }

    /// Rounded down.
    package var unixMilliseconds: Int {
        // A `Double` may store a whole millisecond as slightly less, which must not round down to the previous one.
        let milliseconds = timeIntervalSince1970 * 1000 + 0.1
        return Int(min(max(0, milliseconds), Double(Self.maxUnixMilliseconds)))
    }

    /// Rounded down.
    package var unixSeconds: Int { unixMilliseconds / 1000 }

    /// The time between two dates, in whole milliseconds.
    package static func - (later: Date, earlier: Date) -> Duration {
        .milliseconds(later.unixMilliseconds - earlier.unixMilliseconds)
    }
}
