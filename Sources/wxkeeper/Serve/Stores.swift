import Basics
import CallLog
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Logging
import Storage

/// Where a node keeps things: in a cluster mostly in Redis, and on a single node all in `node.state`.
struct Stores {
    let tokens: any Store
    let traffic: any TrafficStore
    let registryCopy: RegistryFile
    /// Nil on a single node.
    let registryLog: RegistryLog?
    /// The same as `tokens`; nil on a single node.
    let redis: RedisStore?

    /// What all of them are sealed with.
    let secret: Secret
    /// What a node of a cluster had as a single node; the passes that it signed then go on working.
    let formerSecret: Secret?

    /// Connects to nothing yet; throws if another process has the folder, or a single node cannot use it.
    init(for configuration: Configuration, logger: Logger) throws(StoreError) {
        if let cluster = configuration.cluster {
            try StateFolder.lockUntilExit(configuration.node.state)
            self.init(for: configuration.node, in: cluster, logger: logger)
        } else {
            try self.init(alone: configuration.node, logger: logger)
        }
    }

    private init(for node: NodeSettings, in cluster: ClusterSettings, logger: Logger) {
        let store = RedisStore(
            cluster: cluster.name,
            route: cluster.redis,
            secret: cluster.secret,
            budgetBytes: cluster.redisBudget,
            logger: logger
        )
        tokens = store
        redis = store
        traffic = RedisTrafficStore(in: store.session)
        secret = cluster.secret
        formerSecret = FileStore.secret(in: node.state)

        let previous = cluster.previousSecret
        registryLog = RegistryLog(in: store, cluster: cluster.name, secret: secret, previousSecret: previous)
        registryCopy = RegistryFile(folder: node.state, cluster: cluster.name, secret: secret, previousSecret: previous)
    }

    private init(alone node: NodeSettings, logger: Logger) throws(StoreError) {
        let folder = node.state
        let store = try FileStore(folder: folder, logger: logger)
        tokens = store
        redis = nil
        traffic = SQLiteTrafficStore(folder: folder)
        secret = store.secret
        formerSecret = nil

        registryLog = nil
        registryCopy = RegistryFile(folder: folder, secret: secret)
    }
}
