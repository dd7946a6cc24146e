import KeeperConfiguration
import KeeperCore

/// What a change does to an app's subscribers.
///
/// A subscriber keeps receiving users' messages after the admin who added it is revoked, so it must be traceable.
struct SubscriberChanges {
    private let before: [Subscriber]
    private let after: [Subscriber]

    init(to app: App, in directory: Directory) {
        before = directory.app(id: app.id.rawValue)?.subscribers ?? []
        after = app.subscribers
    }

    /// Returns each subscriber's origin by name, using `origin` for those that are new or have a new destination.
    func origins(ifChanged origin: Subscriber.Origin) -> [String: Subscriber.Origin] {
        var origins: [String: Subscriber.Origin] = [:]
        for subscriber in after {
            let same = before.first { $0.id == subscriber.id && $0.destination == subscriber.destination }
            origins[subscriber.id.name] = same?.origin ?? origin
        }
        return origins
    }

    /// One history entry for each subscriber that is added, redirected or removed.
    var history: [DirectoryChange] {
        var changes: [DirectoryChange] = []
        for subscriber in after {
            let id = subscriber.id
            let destination = Excerpt(subscriber.destination.label)
            let previous = before.first { $0.id == id }
            if previous == nil {
                changes.append(.addedSubscriber(id.name, of: id.app, destination: destination))
            } else if previous?.destination != subscriber.destination {
                changes.append(.redirectedSubscriber(id.name, of: id.app, destination: destination))
            }
        }
        for id in before.map(\.id) where !after.contains(where: { $0.id == id }) {
            changes.append(.removedSubscriber(id.name, of: id.app))
        }
        return changes
    }
}
