import KeeperConfiguration

/// Where one of an app's subscribers gets its events, and who chose that destination.
package struct SubscriptionDocument: Codable, Sendable {
    package let id: String
    /// A URL without its query, or `client:ID`.
    package let destination: String
    /// The author and date are nil if the subscriber comes from the configuration file.
    package let setBy: String?
    package let setAt: String?
    /// Whether the URL names an address outside this node's `subscriber-networks`.
    package let blocked: Bool

    init(_ subscriber: Subscriber) {
        id = subscriber.id.name
        destination = subscriber.destination.label
        setBy = subscriber.origin?.author
        setAt = subscriber.origin.map { rfc3339(unixSeconds: $0.time) }
        blocked = subscriber.isBlocked
    }
}
