package import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry

/// Changes the apps and clients of the whole cluster.
///
/// `ChangeCoordinator` implements it.
package protocol DirectoryEditor: Sendable {
    /// Makes a change, records it in the history, and waits up to three seconds for the other nodes to apply it.
    func make(_ request: ChangeRequest) async throws(ChangeRejection) -> ChangeReceipt

    /// Ends a console session on every node, and returns the members that have not confirmed it within three seconds.
    func end(_ session: ConsoleSession) async -> [NodeName]

    /// Waits up to two seconds for this node to apply another node's change, and returns whether it did.
    func catchUp(with header: RegistryEntry.Header, from sender: NodeName) async -> Bool
}
