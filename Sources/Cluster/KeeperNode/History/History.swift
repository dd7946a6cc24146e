package import KeeperCore
package import KeeperRegistry

/// The cluster's event history, newest first.
package struct History: Sendable {
    /// Leadership changes, and nodes that crashed, were lost or were removed.
    package var terms: [HistoryEntry] = []
    /// Token and ticket events.
    package var rotations: [HistoryEntry] = []
    /// Changes to apps, clients and the cluster secret.
    package var changes: [HistoryEntry] = []
    package var logins: [HistoryEntry] = []
    /// Why the store's lists are missing. The audit trail does not depend on the store.
    package var error: StoreError?

    /// Sorts entries into the lists, each of which takes the newest `limit`.
    package init(_ entries: [HistoryEntry] = [], limit: Int = .max) {
        for entry in entries.sorted(by: { $0.atMs > $1.atMs }) where self[keyPath: Self.list(for: entry)].count < limit
        {
            self[keyPath: Self.list(for: entry)].append(entry)
        }
    }

    private static func list(for entry: HistoryEntry) -> WritableKeyPath<History, [HistoryEntry]> {
        switch entry.kind {
        case .change, .secretRotation: \.changes
        case .login: \.logins
        default: entry.app == nil ? \.terms : \.rotations
        }
    }
}
