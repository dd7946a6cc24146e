extension Duration {
    private enum Unit: String {
        case hour = "h"
        case minute = "m"
        case second = "s"
        case millisecond = "ms"

        var milliseconds: Int64 {
            switch self {
            case .hour: 3_600_000
            case .minute: 60_000
            case .second: 1000
            case .millisecond: 1
            }
        }
    }

    /// Parses a number with a unit, such as `200ms`, `1.5s`, `5m` or `2h`.
    ///
    /// Returns nil if the duration exceeds 366 days or is not a whole number of milliseconds.
    package init?(text: String) {
        let digits = text.prefix { "0123456789.".contains($0) }
        guard let number = Double(digits) else { return nil }
        guard let unit = Unit(rawValue: String(text[digits.endIndex...])) else { return nil }

        let milliseconds = number * Double(unit.milliseconds)
        let maxMilliseconds = Double(366 * 24 * Unit.hour.milliseconds)
        // A decimal fraction such as 1.1 is not exact in binary, so allow for a rounding error.
        let isWhole = abs(milliseconds - milliseconds.rounded()) < 1e-5
        guard milliseconds <= maxMilliseconds, isWhole else { return nil }

        self = .milliseconds(Int64(milliseconds.rounded()))
    }

    /// The duration in the format accepted by `init(text:)`, such as `375ms`, `1.5s` or `2h`.
    package var text: String {
        guard milliseconds != 0 else { return "0s" }

        for unit in [Unit.hour, .minute, .second] where milliseconds.isMultiple(of: unit.milliseconds) {
            return "\(milliseconds / unit.milliseconds)\(unit.rawValue)"
        }
        if abs(milliseconds) < 1000 {
            return "\(milliseconds)ms"
        }
        return "\(Double(milliseconds) / 1000)s"
    }
}
