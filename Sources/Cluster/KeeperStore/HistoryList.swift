/// One of the history's lists.
///
/// They are separate so that frequent rotations cannot push out the rare changes of leader.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryList: String, Codable, Sendable, CaseIterable {
    /// The changes of leader.
    case terms
    case rotations
    /// The changes that administrators have made to apps and clients.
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
