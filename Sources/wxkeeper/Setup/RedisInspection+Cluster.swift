import HTTPServer
import KeeperConfiguration
import KeeperStore
import Storage

extension RedisInspection {
    /// Inspects a configuration's Redis for an interactive command.
    init(_ cluster: ClusterSettings, hasMirrors: Bool) async throws(Failure) {
        try await self.init(
            cluster: cluster.name,
            route: cluster.redis,
            keyring: Keyring(cluster),
            hasMirrors: hasMirrors,
            timeout: .seconds(5)
        )
    }
}
