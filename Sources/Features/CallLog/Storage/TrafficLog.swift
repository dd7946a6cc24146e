/// Identifies a log in a `TrafficStore`.
///
/// The logs are separate so that a flood of successful calls cannot evict failures.
package enum TrafficLog: String, Sendable, CaseIterable {
    case succeeded
    case failed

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
