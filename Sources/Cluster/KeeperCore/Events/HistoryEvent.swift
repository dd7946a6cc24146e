/// An event in the cluster's history.
///
/// The store keeps the value instead of its text, so that it can be shown in each reader's language.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum HistoryEvent: Hashable, Codable, Sendable {
    case tookLease(from: NodeName?, Notice.TermEnd)
    case resigned(Notice.Resignation)
    case lostLease

    /// A process ended without shutting down.
    case nodeCrashed(NodeName)
    /// A node neither sends heartbeats nor responds, for an unknown reason.
    case nodeLost(NodeName)
    case nodeRemoved(NodeName, by: String)

    case fetched(CredentialID, FetchCause, lifetime: Duration)
    case fetchFailed(CredentialID, FetchCause, FetchFailure, retryAfter: Duration)
    /// A token died although no node in this cluster replaced it.
    case diedEarly(isSingleNode: Bool)
    /// The store rejected a token because its call was no longer open.
    case storedLate

    /// The entry says why it failed. Format 1 has no outcome.
    case forcedRefresh(client: String)
    case forcedRefreshEnded(client: String, wasReplaced: Bool)
    case requestedStepDown(client: String)
    case discardedEvents(client: String, subscriber: String, count: Int)
    case loggedIn(client: String)
    /// A node has begun to write with another secret.
    case secretReplaced
    case changed(DirectoryChange, by: String)
    /// The store or the disk failed while the change was being written, so it may or may not have taken effect.
    case mayHaveChanged(DirectoryChange, by: String)
}
