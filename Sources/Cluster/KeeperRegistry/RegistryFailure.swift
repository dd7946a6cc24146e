package import KeeperCore

/// A problem with run-time app and client changes on one node.
package enum RegistryFailure: Hashable, Sendable {
    /// The node cannot sync changes, although the store is otherwise working.
    case outOfSync(StoreError)
    /// The node cannot write its own copy.
    case unsaved(StoreError)
    /// The node's configuration file defines the same item, or another app with the same mirror key.
    case conflict(DirectoryItem)
    /// The node ignores the item because it cannot parse settings written by a newer version.
    case unusable(DirectoryItem)
}
