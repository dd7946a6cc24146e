/// An event to report in the log, the history or the metrics.
package enum Notice: Hashable, Sendable {
    case tookLease(Epoch, from: NodeName?, TermEnd)
    case resigned(Epoch, Resignation)
    case lostLease(Epoch)
    case follows(NodeStatus, Epoch)

    /// The store has stopped responding, or rejects commands for a new reason.
    case storeFailed(StoreError)
    case storeRecovered
    /// The store was restarted, failed over or emptied.
    case storeReplaced
    case clockJumped(by: Duration)

    /// WeChat returned a different credential than before.
    case fetched(CredentialID, Credential, took: Duration)
    case fetchFailed(FailedFetch)
    /// A token died although no node in this cluster replaced it.
    case diedEarly(CredentialID, errcode: Int?)
    /// A token that was in doubt turned out to be dead.
    case foundDead(CredentialID)
    /// The token arrived after our call had been closed or superseded.
    ///
    /// See rule 5 of `CallGuard`.
    case storedLate(CredentialID)
    /// The store had lost a credential, and this node wrote it back.
    case restored(CredentialID)

    /// How the previous term ended.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    package enum TermEnd: String, Codable, Sendable, CaseIterable {
        case expired, released, crashed, unknown
    }

    /// Why a leader gives up the lease.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    package enum Resignation: String, Codable, Sendable {
        case leaving
        /// An operator asked it to step down.
        case requested
        case cannotFetch
        /// No follower can reach it, so it gets no reports.
        case unreachable
    }

    package struct FailedFetch: Hashable, Sendable {
        package var credentialID: CredentialID
        package var cause: FetchCause
        package var failure: FetchFailure
        /// The number of consecutive failed calls, including this one.
        package var failureCount: Int
        /// The minimum delay before the next call.
        package var retryAfter: Duration
    }
}
