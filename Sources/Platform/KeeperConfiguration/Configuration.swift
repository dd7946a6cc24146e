package import KeeperCore

/// Everything that an operator decides about one node; `docs/keys.md` describes each key.
///
/// The plain values that other modules use are in the folder `Settings`. The folder `Sections` says how each of them
/// is read from the file and the variables, with the tools in `Reading`.
package struct Configuration: Sendable {
    /// Nil for a single node without Redis.
    package var cluster: ClusterSettings?
    package var node: NodeSettings
    package var wechat: WeChatSettings
    /// The lease and the times of the `wechat` section.
    package var schedule: Schedule
    package var apps: [App]
    /// May be empty; a single node then makes a key of its own.
    package var clients: [Client]
    /// Nil if alarms only go to the log and the status page.
    package var alarms: AlarmSettings?
    /// What is allowed, but probably not intended.
    package var warnings: [Problem] = []

    /// The name in alarms and seals, which a single node has too.
    package var clusterName: String { cluster?.name ?? ClusterSettings.defaultName }
}
