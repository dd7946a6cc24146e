package import KeeperCore

/// The cluster that a node belongs to, and the node's name in it.
package struct NodeIdentity: Sendable {
    package var node: NodeName
    /// The cluster's settings, with `secret` left unread and empty.
    package var cluster: ClusterSettings
}
