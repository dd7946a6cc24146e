/// A category of history entries.
///
/// Each category has its own list, so that frequent rotations cannot push out the rarer leadership changes.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryList: String, Codable, Sendable, CaseIterable {
    /// Leadership changes.
    case terms
    case rotations
    /// The changes to apps and clients in format 1. A starting node copies them to the audit trail.
    case changes

    package static let maxEntryBytes = 4096

    /// The number of entries that the list keeps.
    package var capacity: Int {
        switch self {
        case .terms: 200
        case .rotations, .changes: 2000
        }
    }
}
