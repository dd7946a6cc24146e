package import FoundationEssentials
import Glibc

extension Date {
    /// Parses a timestamp such as `2026-01-31T08:00:00+08:00` or `2026-01-31T00:00:00.25Z`.
    ///
    /// Returns nil if the time zone is missing. It is lenient otherwise, so use it only for timestamps that we wrote.
    package init?(rfc3339 text: String) {
        try? self.init(text, strategy: .iso8601)
    }

    /// Returns the start of a day such as `2026-01-31` in UTC, or nil if the text is not exactly a valid day.
    package init?(day: String) {
        let midnight = day + "T00:00:00Z"
        // Foundation rolls February 30 over into March and ignores trailing text, so check that the date round-trips.
        guard day.utf8.count == "YYYY-MM-DD".utf8.count, let date = Date(rfc3339: midnight) else { return nil }
        guard date.rfc3339(withMilliseconds: false) == midnight else { return nil }
        self = date
    }

    /// Returns a timestamp such as `2026-01-31T08:00:00.250+08:00`.
    ///
    /// `utcOffset` is in seconds east of UTC.
    package func rfc3339(utcOffset: Int = 0, withMilliseconds: Bool = true) -> String {
        let style = ISO8601FormatStyle(
            timeZoneSeparator: .colon,
            includingFractionalSeconds: withMilliseconds,
            timeZone: TimeZone(secondsFromGMT: utcOffset) ?? .gmt
        )
        // Foundation truncates, so add half a millisecond to absorb floating-point error.
        return style.format(Date(unixMilliseconds: unixMilliseconds) + 0.0005)
    }

    /// The date as the value of an HTTP `Date` header.
    package var httpDate: String {
        var seconds = unixSeconds
        let capacity = 64
        var bytes = [UInt8](repeating: 0, count: capacity)

        // SAFETY: `gmtime_r` fills in `parts`, and `strftime` writes at most `capacity` bytes.
        var parts = unsafe tm()
        unsafe gmtime_r(&seconds, &parts)
        let count = unsafe strftime(&bytes, capacity, "%a, %d %b %Y %H:%M:%S GMT", &parts)
        return String(utf8: bytes[..<count])
    }

    /// The timestamp in the local time zone, without fractional seconds.
    package var localRFC3339: String { rfc3339(utcOffset: localUTCOffset, withMilliseconds: false) }

    /// The local time zone's offset from UTC on this date, in seconds.
    package var localUTCOffset: Int {
        var seconds = unixSeconds
        // SAFETY: `localtime_r` only fills in `parts`, and we do not follow the pointer to the zone's name in it.
        var parts = unsafe tm()
        unsafe localtime_r(&seconds, &parts)
        return unsafe parts.tm_gmtoff
    }
}
