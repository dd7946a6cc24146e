import KeeperConfiguration
import KeeperRegistry
import KeeperStore

extension Configuration {
    /// Determines what happens if a client on a cluster node lists an app that the node has not stored.
    enum Purpose {
        /// It is a warning, because the app may have been added while the node was down.
        case start
        /// It is an error, unless the node has no copy of the registry.
        case checkOrReload
    }

    /// Reads the file and the environment, taking into account the run-time apps in `node.state`.
    ///
    /// This performs blocking I/O, and changes nothing.
    static func load(
        file: String?,
        environment: [String: String] = ProcessEnvironment.variables,
        for purpose: Purpose
    ) throws(ConfigurationError) -> Configuration {
        try Configuration(file: file, environment: environment) { cluster, stateDirectory in
            // An unusable copy is reported when the registry is opened.
            guard let copy = try? RegistryFile(in: stateDirectory, of: cluster).read() else { return .unreadable }
            var apps = StoredApps(in: copy)
            apps.mayBeIncomplete = cluster != nil && (copy.isMissing || purpose == .start)
            return apps
        }
    }
}
