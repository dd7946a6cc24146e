import Basics
package import FoundationEssentials

/// A calendar day in Beijing time.
///
/// WeChat's daily quotas reset at midnight in this time zone, which has no daylight saving time.
package struct BeijingDay: Hashable, Sendable, CustomStringConvertible {
    package static let hourCount = 24
    private static let millisecondsPerHour = 3_600_000
    private static let utcOffsetHours = 8

    /// One of the day's hours.
    struct Hour: Hashable {
        let day: BeijingDay
        /// From 0 to 23.
        let number: Int

        init(of time: Date) {
            let hours = time.unixMilliseconds / millisecondsPerHour + utcOffsetHours
            day = BeijingDay(number: hours / hourCount)
            number = hours % hourCount
        }
    }

    /// Days since 1 January 1970.
    let number: Int

    /// The date in `YYYY-MM-DD` format.
    package var description: String {
        let midnight = Date(timeIntervalSince1970: Double(number) * 86_400)
        return String(midnight.rfc3339().prefix { $0 != "T" })
    }
}

extension BeijingDay {
    package init(of time: Date) {
        self = Hour(of: time).day
    }

    /// Parses a date such as `2027-01-31`, or returns nil for any other format.
    package init?(_ text: String) {
        guard let midnight = Date(day: text) else { return nil }
        self.init(number: Int(midnight.timeIntervalSince1970 / 86_400))
    }

    /// When the day begins, in Unix milliseconds.
    var startMilliseconds: Int { (number * Self.hourCount - Self.utcOffsetHours) * Self.millisecondsPerHour }
}
