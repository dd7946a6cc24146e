package import KeeperCore

/// Why a node has kept its previous configuration.
package enum ReloadFailure: Hashable, Sendable {
    /// The place is the file, line and key of the first mistake.
    case mistakes(firstPlace: Excerpt, count: Int)
    /// Reading the files did not end.
    case timedOut(after: Duration)
    /// The new configuration would lock every caller out.
    case noClients
    /// The new configuration has the name of this item, which was added at run time, or one of its mirrors.
    case conflict(Inventory.Item)
}
