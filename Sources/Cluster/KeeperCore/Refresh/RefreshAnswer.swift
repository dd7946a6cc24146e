/// The answer to a `RefreshRequest`, for a caller or for the node that forwarded it.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum RefreshAnswer: Hashable, Codable, Sendable {
    case token(Grant)
    /// The token was replaced too recently, or too often today.
    case tooSoon(retryAfter: Duration)
    /// WeChat refused to issue a token.
    case refused(FetchFailure, retryAfter: Duration)
    /// WeChat could not be asked.
    case unreachable(FetchFailure, retryAfter: Duration)
    /// No node led in time or, for a forwarded request, this one does not lead.
    case noLeader
    /// The leader could not be reached, or did not finish in time.
    case timedOut
    case tooManyWaiting
    /// This node, or the leader, does not keep the app.
    case unknownApp

    // Only other nodes get these.

    /// The ticket cannot be fetched here, because this node does not have the app's token.
    case lacksParentToken
    /// The answer to a lookup if this node has nothing that it can vouch for.
    case nothingToOffer

    /// The credential to use; the node that answers has already published it.
    package struct Grant: Hashable, Codable, Sendable {
        package var credential: Credential
        /// The time of the answer, on the same clock as the credential's times.
        package var time: Instant
        /// Whether the credential arrived while the caller waited.
        package var isRefreshed: Bool
        /// Whether it is the very token that was reported, and WeChat has just accepted it.
        package var isStillValid: Bool
    }

    /// Whether asking again, or asking another leader, would not help.
    var isFinal: Bool { self != .noLeader && self != .timedOut && self != .nothingToOffer }

    /// Whether the node that answers is unable to fetch, so that another node may do better.
    ///
    /// A refusal is not such a case: it is WeChat's answer, and others would only use up its quota.
    var showsInability: Bool {
        switch self {
        case .unreachable(let failure, _): failure.contact == .failed
        case .unknownApp, .lacksParentToken: true
        case .token, .tooSoon, .refused, .noLeader, .timedOut, .tooManyWaiting, .nothingToOffer: false
        }
    }
}
