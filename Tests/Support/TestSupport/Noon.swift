package import ClusterLab
package import FoundationEssentials

/// The next noon in Beijing, which is when the usage tests take place.
///
/// Usage counts and quota alarms reset at midnight there, so a test on the real clock would fail once a day.
package let noon = Date(timeIntervalSince1970: Double(startSeconds + secondsUntilNoon))

private let startSeconds = Int(Date.now.timeIntervalSince1970)
/// Noon in Beijing is 04:00 UTC.
private let secondsUntilNoon = 86_400 - (startSeconds - 4 * 3600) % 86_400

extension Sandbox {
    /// Returns an environment in which a node's wall clock runs from ``noon``.
    ///
    /// All nodes of a test run get the same offset, so their clocks agree, even after a restart.
    package func clockAtNoon() async throws -> [String: String] {
        ["LD_PRELOAD": try await compileLibrary("shift_clock.c"), "CLOCK_OFFSET": "\(secondsUntilNoon)"]
    }
}
