package import FoundationEssentials
import Glibc

extension Duration {
    private static let units: [(name: String, milliseconds: Int64)] = [
        ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1),
    ]

    /// Reads `200ms`, `1.5s`, `5m` or `2h`; nil without a unit, beyond 366 days, or for a fraction of a millisecond.
    package init?(text: String) {
        let number = text.prefix { "0123456789.".contains($0) }
        guard let unit = Self.units.first(where: { $0.name == text[number.endIndex...] }), let value = Double(number)
        else { return nil }
        let milliseconds = value * Double(unit.milliseconds)
        guard milliseconds <= 366 * 86_400_000, abs(milliseconds - milliseconds.rounded()) < 1e-5 else { return nil }
        self = .milliseconds(Int64(milliseconds.rounded()))
    }

    /// The duration to the millisecond, as the configuration spells it: `375ms`, `1.5s`, `5m`, `2h`.
    package var text: String {
        guard milliseconds != 0 else { return "0s" }
        if let unit = Self.units.dropLast().first(where: { milliseconds % $0.milliseconds == 0 }) {
            return "\(milliseconds / unit.milliseconds)\(unit.name)"
        }
        return abs(milliseconds) < 1000 ? "\(milliseconds)ms" : "\(Double(milliseconds) / 1000)s"
    }
}

extension Date {
    /// Reads `2026-01-31T08:00:00+08:00` or `…Z`, with or without a fraction; nil for a day that does not exist.
    package init?(rfc3339 text: String) {
        let shape = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?(?:Z|([+-])([01]\d):([0-5]\d))/.asciiOnlyDigits()
        guard let (_, time, fraction, sign, hours, minutes) = text.wholeMatch(of: shape)?.output,
            let date = try? Date("\(time)Z", strategy: .iso8601), date.rfc3339().hasPrefix(time)
        else { return nil }
        func number(_ digits: Substring?) -> Double { digits.flatMap { Double($0) } ?? 0 }
        let offset = number(hours) * 3600 + number(minutes) * 60
        self = date.addingTimeInterval(number(fraction) + (sign == "-" ? offset : -offset))
    }

    /// Such as `2026-01-31T08:00:00.250+08:00`; `utcOffset` is in seconds east of UTC.
    package func rfc3339(utcOffset: Int = 0, withMilliseconds: Bool = true) -> String {
        let hours = padded(abs(utcOffset) / 3600, to: 2) + ":" + padded(abs(utcOffset) / 60 % 60, to: 2)
        let zone = utcOffset == 0 ? "Z" : (utcOffset < 0 ? "-" : "+") + hours
        let fraction = withMilliseconds ? "." + padded(unixMilliseconds % 1000, to: 3) : ""
        return text("%Y-%m-%dT%H:%M:%S", utcOffset: utcOffset) + fraction + zone
    }

    /// The value of a `Date` header.
    package var httpDate: String { text("%a, %d %b %Y %H:%M:%S GMT", utcOffset: 0) }

    /// How many seconds this machine's time zone is east of UTC at this date.
    package var localUTCOffset: Int {
        var (seconds, parts) = unsafe (unixMilliseconds / 1000, tm())
        unsafe localtime_r(&seconds, &parts)
        return unsafe parts.tm_gmtoff
    }

    /// Clamped to the years 1970 to 9999, since a date may come from Redis.
    private var unixMilliseconds: Int { Int(min(max(0, timeIntervalSince1970), 253_402_200_000) * 1000 + 0.5) }

    private func text(_ format: String, utcOffset: Int) -> String {
        var (seconds, parts) = unsafe (unixMilliseconds / 1000 + utcOffset, tm())
        var bytes = [UInt8](repeating: 0, count: 64)
        unsafe gmtime_r(&seconds, &parts)
        let count = unsafe strftime(&bytes, bytes.count, format, &parts)
        return String(utf8: bytes[..<count])
    }

    private func padded(_ number: Int, to width: Int) -> String { String("00\(number)".suffix(width)) }
}
