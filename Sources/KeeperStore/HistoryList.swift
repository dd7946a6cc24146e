/// One of the two lists of the history, which are separate so that many rotations cannot push out the few terms.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryList: String, Codable, Sendable, CaseIterable {
    /// The changes of leader.
    case terms
    case rotations

    package static let maxEntryBytes = 4096

    /// The number of entries that the list keeps.
    package var capacity: Int {
        switch self {
        case .terms: 200
        case .rotations: 2000
        }
    }
}
