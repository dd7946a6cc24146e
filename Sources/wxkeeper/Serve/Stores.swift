import Basics
import CallLog
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Logging
import Storage

/// A node's storage, which is mostly Redis in a cluster, and only `node.state` on a single node.
struct Stores {
    let tokens: any Store
    let traffic: any TrafficStore
    let registryCopy: RegistryFile
    /// Nil on a single node.
    let registryLog: RegistryLog?
    /// The same store as `tokens`, or nil on a single node.
    let redis: RedisStore?

    /// Has only the current secret.
    let keyring: Keyring
    /// Also decrypts what this node has stored under its earlier secrets.
    let eventKeyring: Keyring
    /// The secret that a cluster node had as a single node, which keeps the passes that it signed then valid.
    let formerSecret: Secret?

    /// Creates the stores without connecting to Redis.
    ///
    /// - Throws: If another process has locked the state folder, or a single node cannot use it.
    init(for configuration: Configuration, logger: Logger) throws(StoreError) {
        if let cluster = configuration.cluster {
            try StateFolder.lockUntilExit(configuration.node.state)
            self.init(for: configuration.node, in: cluster, logger: logger)
        } else {
            try self.init(standalone: configuration.node, logger: logger)
        }
    }

    private init(for node: NodeSettings, in cluster: ClusterSettings, logger: Logger) {
        keyring = Keyring(cluster.secret)
        let store = RedisStore(
            cluster: cluster.name,
            route: cluster.redis,
            keyring: keyring,
            budgetBytes: cluster.redisBudget,
            logger: logger
        )
        tokens = store
        redis = store
        traffic = RedisTrafficStore(in: store.session)
        formerSecret = FileStore.secret(in: node.state)
        eventKeyring = Keyring(cluster.secret, secondary: [cluster.previousSecret, formerSecret].compactMap(\.self))

        let registryKeyring = Keyring(cluster.secret, secondary: [cluster.previousSecret].compactMap(\.self))
        registryLog = RegistryLog(in: store, cluster: cluster.name, keyring: registryKeyring)
        registryCopy = RegistryFile(folder: node.state, cluster: cluster.name, keyring: registryKeyring)
    }

    private init(standalone node: NodeSettings, logger: Logger) throws(StoreError) {
        let folder = node.state
        let store = try FileStore(folder: folder, logger: logger)
        tokens = store
        redis = nil
        traffic = SQLiteTrafficStore(folder: folder)
        keyring = Keyring(store.secret)
        eventKeyring = keyring
        formerSecret = nil

        registryLog = nil
        registryCopy = RegistryFile(folder: folder, keyring: keyring)
    }
}
