import Basics
import CallLog
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Logging
import Storage

/// A node's storage backends.
///
/// A cluster keeps most of its data in Redis. A single node keeps everything in `node.state`.
struct Stores {
    let tokens: any Store
    let roster: RosterStore
    let traffic: any TrafficStore
    let registryCopy: RegistryFile
    /// Nil on a single node.
    let registryLog: RegistryLog?
    /// The same store as `tokens`, or nil on a single node.
    let redis: RedisStore?

    /// The configured secrets, or the one that a single node has generated.
    let keyring: Keyring
    /// A keyring that can also decrypt events stored under `formerSecret`.
    let eventKeyring: Keyring
    /// The secret this node used before it joined a cluster.
    ///
    /// It is needed to verify passes signed back then.
    let formerSecret: Secret?

    /// Creates the stores without connecting to Redis.
    ///
    /// - Throws: If another process has locked the state directory, or a single node cannot use it.
    init(for configuration: Configuration, logger: Logger) throws(StoreError) {
        if let cluster = configuration.cluster {
            try StateDirectory.lockUntilExit(configuration.node.state)
            self.init(for: configuration.node, in: cluster, logger: logger)
        } else {
            try self.init(standalone: configuration.node, logger: logger)
        }
    }

    private init(for node: NodeSettings, in cluster: ClusterSettings, logger: Logger) {
        keyring = Keyring(cluster)
        let store = RedisStore(
            cluster: cluster.name,
            route: cluster.redis,
            keyring: keyring,
            budgetBytes: cluster.redisBudget,
            logger: logger
        )
        tokens = store
        redis = store
        roster = RosterStore(folder: node.state, cluster: cluster.name, in: store, keyring: keyring)
        traffic = RedisTrafficStore(in: store.session)
        formerSecret = FileStore.secret(in: node.state)
        eventKeyring = Keyring(cluster.secret, secondary: [cluster.secondarySecret, formerSecret].compactMap(\.self))

        registryLog = RegistryLog(in: store, cluster: cluster.name, keyring: keyring)
        registryCopy = RegistryFile(in: node.state, of: cluster)
    }

    private init(standalone node: NodeSettings, logger: Logger) throws(StoreError) {
        let directory = node.state
        let store = try FileStore(folder: directory, logger: logger)
        tokens = store
        redis = nil
        traffic = SQLiteTrafficStore(folder: directory)
        keyring = Keyring(store.secret)
        eventKeyring = keyring
        formerSecret = nil

        roster = RosterStore(folder: directory, singleNode: node.id, keyring: keyring)
        registryLog = nil
        registryCopy = RegistryFile(in: directory, of: nil)
    }
}

extension RegistryFile {
    /// Locates a node's copy of the registry, without locking or creating anything.
    convenience init(in stateDirectory: String, of cluster: ClusterSettings?) {
        if let cluster {
            self.init(folder: stateDirectory, cluster: cluster.name, keyring: Keyring(cluster))
        } else {
            // A single node that has no secret generates one when it starts.
            self.init(folder: stateDirectory, keyring: Keyring(FileStore.secret(in: stateDirectory) ?? .random()))
        }
    }
}
