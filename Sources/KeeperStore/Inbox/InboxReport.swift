package import FoundationEssentials
package import KeeperCore

/// How full an inbox is, and how each subscriber is doing.
package struct InboxReport: Equatable, Sendable {
    package struct Queue: Equatable, Sendable {
        package var backlog = 0
        /// When the first event in the queue was received.
        package var oldest: Date?
        package var lastFailure: DeliveryFailure?
        package var lastFailedAt: Date?
        /// How many events were dropped; the count begins anew after three days without trouble.
        package var lostCount = 0
        package var lastLostAt: Date?

        package init() {}
    }

    /// An estimate of the memory or the disk that events and marks take.
    package var bytes = 0
    package var maxBytes = 0
    /// When this process found the inbox's file damaged, and began an empty one.
    package var damagedAt: Date?
    /// The 500 largest queues, and the 500 that have last failed or lost events; nothing is known against any other.
    package var queues: [Subscriber.ID: Queue] = [:]

    package init() {}

    /// That of all these queues together.
    package var backlog: Int { queues.values.map(\.backlog).reduce(0, +) }
}
