package import KeeperCore

/// The cluster that a node belongs to, and the node's name there.
package struct Membership: Sendable {
    package var node: NodeName
    package var cluster: ClusterSettings
}
