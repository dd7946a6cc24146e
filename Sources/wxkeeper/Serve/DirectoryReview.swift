import KeeperConfiguration
import Localization

/// The problems that appear only when the configuration and the run-time changes are combined.
///
/// None of them stops a start or a reload, because revoking a client or importing an app can cause them at any time.
struct DirectoryReview {
    /// The problems that make `check` fail.
    private(set) var errors: [Message] = []
    private(set) var warnings: [Message]

    init(_ directory: Directory) {
        warnings = directory.configuration.ignoredApps.map(Message.appIgnored)

        for subscriber in directory.subscribers {
            guard let id = subscriber.client else { continue }
            let client = directory.client(id: id)
            if let client, client.can(.listen), client.mayUse(subscriber.id.app) { continue }

            let message = Message.subscriberCannotPull(subscriber.id.description, client: id, exists: client != nil)
            if client == nil, !directory.mayBeIncomplete {
                errors.append(message)
            } else {
                warnings.append(message)
            }
        }
    }

    var all: [Message] { errors + warnings }
}
