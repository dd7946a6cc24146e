package import KeeperConfiguration
package import KeeperCore
import KeeperRegistry

/// Selects entries from the history.
package struct HistoryQuery: Sendable {
    /// Limits everything except the terms.
    package var app: AppID?
    /// Only what this client did, and the changes to it.
    package var client: String?
    /// In milliseconds since 1970.
    package var sinceMs = Int64.min
    /// The number of entries in each list.
    package var limit: Int
    package var scope: Scope

    package init(limit: Int, scope: Scope = .everything) {
        self.limit = limit
        self.scope = scope
    }

    /// Whether a matching entry may be anywhere in its list.
    var isSelective: Bool { app != nil || client != nil || !scope.isEverything }

    func matches(_ entry: HistoryEntry) -> Bool {
        guard entry.atMs >= sinceMs, isInScope(entry) else { return false }
        if let client, entry.client != client, entry.changedClient != client { return false }
        let isTerm = entry.app == nil && ![.change, .secretRotation, .login].contains(entry.kind)
        return app == nil || isTerm || entry.app?.app == app
    }

    /// Removes from a matching entry what the scope does not cover.
    func narrowed(_ entry: HistoryEntry) -> HistoryEntry {
        guard !scope.isEverything else { return entry }
        var entry = entry
        if entry.client.map(scope.owns(client:)) != true {
            entry.address = nil
        }
        // The client may have had other apps.
        entry.settings?.removeAll { $0.name == "apps" }
        return entry
    }

    private func isInScope(_ entry: HistoryEntry) -> Bool {
        if let app = entry.app?.app { return scope.includes(app) }
        return (entry.changedClient ?? entry.client).map(scope.owns(client:)) ?? true
    }
}
