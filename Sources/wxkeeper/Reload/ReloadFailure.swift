package import KeeperCore
package import KeeperRegistry

/// The reason a reload failed.
package enum ReloadFailure: Hashable, Sendable {
    /// `firstLocation` is the file, line and key of the first error.
    case invalid(firstLocation: Excerpt, count: Int)
    /// Reading the files timed out.
    case timedOut(after: Duration)
    /// The new configuration would lock every caller out.
    case noClients
    /// The new configuration has the same name or mirror as an item that was added at run time.
    case conflict(DirectoryItem)
    /// A WeCom app in the new configuration would inherit clients, waiting events or a team's chat.
    case nameInUse(ReusedName)
}
