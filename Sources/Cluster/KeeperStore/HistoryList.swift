/// One of the lists of the history, which are separate so that many rotations cannot push out the few terms.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryList: String, Codable, Sendable, CaseIterable {
    /// The changes of leader.
    case terms
    case rotations
    /// What administrators have done to apps and clients.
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
