/// Why a node has kept its previous configuration.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum ReloadFailure: Hashable, Codable, Sendable {
    /// The place is the file, line and key of the first mistake. The mistakes themselves would not fit in a `Member`.
    case mistakes(firstPlace: Excerpt, count: Int)
    /// Reading the files did not end.
    case timedOut(after: Duration)
    /// The new configuration would lock every caller out.
    case noClients
    /// The new configuration has the name of this item, which was added at run time, or one of its mirrors.
    case conflict(Inventory.Item)
}
