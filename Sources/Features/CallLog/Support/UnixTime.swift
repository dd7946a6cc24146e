package import FoundationEssentials

/// A moment on the wall clock, which nodes can compare as far as their clocks agree.
package struct UnixTime: Hashable, Comparable, Sendable {
    /// The year 2248; a later time is not one of ours, and no arithmetic on an earlier one overflows.
    private static let maxMilliseconds = 1 << 43

    package let milliseconds: Int

    package init(milliseconds: Int) {
        self.milliseconds = milliseconds
    }

    init?(field: String) {
        guard let milliseconds = Int(field), (0...Self.maxMilliseconds).contains(milliseconds) else { return nil }
        self.milliseconds = milliseconds
    }

    package static var now: UnixTime { UnixTime(milliseconds: Int(Date.now.timeIntervalSince1970 * 1000)) }

    package var date: Date { Date(timeIntervalSince1970: Double(milliseconds) / 1000) }

    package static func < (left: UnixTime, right: UnixTime) -> Bool { left.milliseconds < right.milliseconds }

    static func - (left: UnixTime, right: UnixTime) -> Duration {
        .milliseconds(left.milliseconds - right.milliseconds)
    }
}
