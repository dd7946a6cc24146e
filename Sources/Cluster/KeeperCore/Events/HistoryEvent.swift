/// Something that the cluster's history remembers.
///
/// The store keeps the value and not its words, so that each reader gets it in their own language.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryEvent: Hashable, Codable, Sendable {
    case tookLease(from: NodeName?, Notice.TermEnd)
    case resigned(Notice.Resignation)
    case lostLease

    case fetched(CredentialID, FetchCause, life: Duration)
    case fetchFailed(CredentialID, FetchCause, FetchFailure, retryAfter: Duration)
    /// A token ended although no node of this cluster replaced it.
    case diedEarly(isSingleNode: Bool)
    /// A token arrived when its call was no longer the open one, so the store did not take it.
    case storedLate

    case forcedRefresh(client: String)
    case requestedStepDown(client: String)
    case changed(DirectoryChange, by: String)
    /// The store or the disk failed while the change was being written, so it may or may not be in force.
    case mayHaveChanged(DirectoryChange, by: String)
}
