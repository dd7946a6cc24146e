/// A histogram of durations.
///
/// The buckets are fixed, so histograms from different nodes can be aggregated.
package struct Histogram: Sendable {
    /// The upper bound of each bucket, in seconds.
    package static let upperBounds = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20]

    /// For each bound, the number of durations up to and including it, as Prometheus expects.
    package private(set) var cumulativeCounts = upperBounds.map { _ in 0 }
    package private(set) var count = 0
    package private(set) var sum = Duration.zero

    package init() {}

    /// Records a duration.
    package mutating func record(_ duration: Duration) {
        for (index, bound) in Self.upperBounds.enumerated() where duration.inSeconds <= bound {
            cumulativeCounts[index] += 1
        }
        count += 1
        sum += duration
    }
}
