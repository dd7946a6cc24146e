/// One of the logs of a `TrafficStore`.
///
/// They are separate so that a flood of successes cannot push out a failure.
package enum TrafficLog: String, Sendable, CaseIterable {
    case succeeded
    case failed
    /// Each second's calls, with similar calls counted together.
    ///
    /// Every node reads this log for the alarms.
    case summaries

    /// Entries that a node has encrypted together.
    package struct Batch: Equatable, Sendable {
        /// The total number of entries appended to the log, up to and including this batch.
        ///
        /// The count restarts if the store is emptied.
        package let position: Int
        package let text: String
    }

    package struct Page: Sendable {
        package var batches: [Batch] = []
        package var hasMore = false
    }

    /// The number of entries that each log keeps.
    package static let capacity = 10_000
}
