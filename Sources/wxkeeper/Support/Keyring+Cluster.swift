import KeeperConfiguration
import Storage

extension Keyring {
    /// Creates the keyring for `cluster.secret` and `cluster.secondary-secret`.
    init(_ cluster: ClusterSettings) {
        self.init(cluster.secret, secondary: [cluster.secondarySecret].compactMap(\.self))
    }
}
