package import FoundationEssentials
import Glibc

extension Date {
    /// Parses a timestamp such as `2026-01-31T08:00:00+08:00` or `2026-01-31T00:00:00.25Z`.
    ///
    /// Returns nil if the time zone is missing or the date is invalid.
    package init?(rfc3339 text: String) {
        let pattern =
            #/
            (?<time> \d{4}-\d\d-\d\d T \d\d:\d\d:\d\d)
            (?<fraction> \.\d+)?
            (?: Z | (?<sign> [+-]) (?<hours> [01]\d) : (?<minutes> [0-5]\d))
            /#
        guard let match = text.wholeMatch(of: pattern.asciiOnlyDigits()) else { return nil }

        // Foundation rolls February 30 over into March, so check that the date round-trips.
        guard let timeInUTC = try? Date("\(match.time)Z", strategy: .iso8601) else { return nil }
        guard timeInUTC.rfc3339().hasPrefix(match.time) else { return nil }

        let distanceFromUTC = Self.number(match.hours) * 3600 + Self.number(match.minutes) * 60
        let utcOffset = match.sign == "-" ? -distanceFromUTC : distanceFromUTC
        self = timeInUTC.addingTimeInterval(Self.number(match.fraction) - utcOffset)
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

    /// Parses an optional capture group, defaulting to zero.
    private static func number(_ digits: Substring?) -> Double {
        digits.flatMap { Double($0) } ?? 0
    }
}
