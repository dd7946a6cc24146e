/// One of the logs of a `TrafficStore`, which are separate so that a flood of successes cannot push out a failure.
package enum TrafficLog: String, Sendable, CaseIterable {
    case succeeded
    case failed
    /// Each second's calls, with those that are alike counted together; every node follows this one, for the alarms.
    case summaries

    /// The entries that a node has sealed together.
    package struct Batch: Equatable, Sendable {
        /// How many entries the log had taken when it had taken these; it starts again if the store is emptied.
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
