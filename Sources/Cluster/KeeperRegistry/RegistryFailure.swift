package import KeeperCore

/// What is wrong at one node with the apps and clients that are changed at run time.
package enum RegistryFailure: Hashable, Sendable {
    /// The node cannot exchange changes with a store that otherwise works.
    case outOfSync(StoreError)
    /// The node cannot write its own copy.
    case unsaved(StoreError)
    /// The node's file has the item too, or publishes another app under one of its Redis keys.
    case conflict(Inventory.Item)
    /// The node does not understand the item's settings, which a later version has written, and so leaves it out.
    case unusable(Inventory.Item)
}
