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
    /// Why the store's lists are missing.
    ///
    /// The audit trail does not depend on the store.
    package var error: StoreError?

    /// Sorts entries into the lists, each of which takes the newest `limit`.
    package init(_ entries: [HistoryEntry] = [], limit: Int = .max) {
        // An entry is large, so sort the indices.
        for index in entries.indices.sorted(by: { entries[$0].atMs > entries[$1].atMs }) {
            let list = Self.list(for: entries[index])
            if self[keyPath: list].count < limit {
                self[keyPath: list].append(entries[index])
            }
        }
    }

    static func list(for entry: HistoryEntry) -> WritableKeyPath<History, [HistoryEntry]> {
        switch entry.kind {
        case .change, .secretRotation: \.changes
        case .login: \.logins
        default: entry.app == nil ? \.terms : \.rotations
        }
    }
}
