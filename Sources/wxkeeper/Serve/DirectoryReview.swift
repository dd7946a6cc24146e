import Basics
import KeeperConfiguration
import Localization
import RedisClient

/// The problems that appear only when the configuration and the run-time changes are combined.
///
/// None of them stops a start or a reload, because revoking a client or removing an app can cause them at any time.
struct DirectoryReview {
    /// The problems that make `check` fail.
    private(set) var errors: [Message] = []
    private(set) var warnings: [Message]

    /// `isMisspelled` decides whether a client id that the file names, but that does not exist, is an error.
    init(_ directory: Directory, isMisspelled: (String) -> Bool = { _ in false }) {
        warnings = directory.subscribers.filter(\.isBlocked).map { .subscriberOutsideNetworks($0.id.description) }
        if directory.configuration.apps.isEmpty, !directory.mayBeIncomplete {
            warnings.append(.noApps(stateDirectory: directory.configuration.node.state))
        }

        // A run-time app may have been added before the move to Redis Cluster.
        if directory.configuration.cluster?.redis.isCluster == true {
            errors = directory.configuration.apps.filter { !$0.mirrors.isEmpty }.map { .cannotPublishInCluster($0.id) }
        }

        // The reader has checked the keys in the file, but not the generated ones.
        let cluster = directory.configuration.cluster
        for case let secret? in [cluster?.secret, cluster?.secondarySecret] {
            let isDropInKey = directory.configuration.apps.contains { $0.acceptsSecretAsKey && $0.secret == secret }
            if isDropInKey || directory.knows(key: secret.reveal()) {
                errors.append(.clusterSecretIsKey)
            }
        }

        for subscriber in directory.subscribers {
            guard let id = subscriber.client else { continue }
            let client = directory.client(id: id)
            if let client, client.can(.listen), client.mayUse(subscriber.id.app) { continue }

            let message = Message.subscriberCannotPull(subscriber.id.description, client: id, exists: client != nil)
            let isFromFile = subscriber.origin == nil
            if client == nil, isFromFile, !directory.mayBeIncomplete, isMisspelled(id) {
                errors.append(message)
            } else {
                warnings.append(message)
            }
        }
    }

    var all: [Message] { errors + warnings }
}
