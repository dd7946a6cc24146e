/// What has happened in the cluster, newest first.
package struct History: Sendable {
    /// Who took the lease or gave it up.
    package var terms: [HistoryEntry]
    /// What became of tokens and tickets.
    package var rotations: [HistoryEntry]
    /// Who changed which app or client.
    package var changes: [HistoryEntry]

    package init(terms: [HistoryEntry] = [], rotations: [HistoryEntry] = [], changes: [HistoryEntry] = []) {
        self.terms = terms
        self.rotations = rotations
        self.changes = changes
    }
}
