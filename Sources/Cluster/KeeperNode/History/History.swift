/// The cluster's event history, newest first.
package struct History: Sendable {
    /// Leadership changes, and nodes that crashed, were lost or were removed.
    package var terms: [HistoryEntry]
    /// Token and ticket events.
    package var rotations: [HistoryEntry]
    /// App and client changes, with their authors.
    package var changes: [HistoryEntry]

    package init(terms: [HistoryEntry] = [], rotations: [HistoryEntry] = [], changes: [HistoryEntry] = []) {
        self.terms = terms
        self.rotations = rotations
        self.changes = changes
    }
}
