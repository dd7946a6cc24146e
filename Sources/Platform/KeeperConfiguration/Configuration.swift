package import KeeperCore

/// The complete configuration for one node.
///
/// See `docs/reference/keys.md` for the keys.
///
/// The `Settings` directory has the plain values that other modules use. The `Sections` directory reads each of them
/// from the file and the environment, using the helpers in `Reading`. `Callbacks` has both for that feature.
package struct Configuration: Sendable {
    /// Nil for a single node without Redis.
    package var cluster: ClusterSettings?
    package var node: NodeSettings
    package var wechat: WeChatSettings
    /// The lease timing, and the durations from the `wechat` section.
    package var schedule: Schedule
    package var apps: [App]
    /// May be empty, in which case a single node generates its own key.
    package var clients: [Client]
    /// Nil if alarms go only to the log and the console.
    package var alarms: AlarmSettings?
    /// Settings that are valid but probably unintended.
    package var warnings: [Problem] = []

    /// Whether any client may change apps and clients at run time.
    package var hasAdmin: Bool { clients.contains { $0.can(.admin) } }

    /// The cluster name used in alarms and for encryption.
    ///
    /// A single node uses the default name.
    package var clusterName: String { cluster?.name ?? ClusterSettings.defaultName }
}
