/// What has happened in the cluster, newest first.
package struct History: Sendable {
    /// The changes of leader.
    package var terms: [HistoryEntry]
    /// The events of tokens and tickets.
    package var rotations: [HistoryEntry]
    /// The changes to apps and clients, with their authors.
    package var changes: [HistoryEntry]

    package init(terms: [HistoryEntry] = [], rotations: [HistoryEntry] = [], changes: [HistoryEntry] = []) {
        self.terms = terms
        self.rotations = rotations
        self.changes = changes
    }
}
