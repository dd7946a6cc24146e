package import KeeperCore

/// The cluster that a node belongs to, and the node's name there.
package struct Membership: Sendable {
    package var node: NodeName
    /// Its `secret` has not been read, and is empty.
    package var cluster: ClusterSettings
}
