import KeeperConfiguration
import KeeperStore
import Logging
import Storage

extension RedisStore {
    /// Creates a store that logs nothing, for a command that reports errors itself.
    static func silent(for cluster: ClusterSettings) -> RedisStore {
        RedisStore(cluster: cluster.name, route: cluster.redis, keyring: Keyring(cluster), logger: .silent)
    }
}
