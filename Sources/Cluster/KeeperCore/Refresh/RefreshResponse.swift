/// The response to a `RefreshRequest`, sent to a caller or to the node that forwarded the request.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum RefreshResponse: Hashable, Codable, Sendable {
    case token(Grant)
    /// The token was replaced too recently, or too often today.
    case tooSoon(retryAfter: Duration)
    /// WeChat rejected the request for a token.
    case rejected(FetchFailure, retryAfter: Duration)
    /// The call got no usable response from WeChat, or could not be made.
    case unreachable(FetchFailure, retryAfter: Duration)
    /// No leader was elected in time or, for a forwarded request, this node is not the leader.
    case noLeader
    /// The leader could not be reached, or did not finish in time.
    case timedOut
    case tooManyWaiting
    /// The app is not configured on this node or on the leader.
    case unknownApp

    // No client gets these.

    /// The ticket cannot be fetched here, because this node does not have the app's token.
    case lacksParentToken
    /// The response to a nudge, and to a lookup if this node has no trusted credential.
    case nothingToOffer

    /// The credential to use.
    ///
    /// The responding node has already published it.
    package struct Grant: Hashable, Codable, Sendable {
        package var credential: Credential
        /// The time of the response, on the same clock as the credential's times.
        package var time: Instant
        /// Whether the credential arrived while the caller was waiting.
        package var isRefreshed: Bool
        /// Whether this is the token that was reported, and WeChat has just accepted it.
        package var isStillValid: Bool
    }

    /// Whether `request` is a report, and this response has the same token because a check found no better one.
    func returnsToken(reportedIn request: RefreshRequest) -> Bool {
        guard case .token(let grant) = self else { return false }
        return request.reason == .report(grant.credential.fingerprint)
    }

    /// Whether there is no point in retrying, even with another leader.
    var isFinal: Bool { self != .noLeader && self != .timedOut && self != .nothingToOffer }

    /// Whether the responding node failed for a reason that might not affect other nodes.
    var isUnableToFetch: Bool {
        switch self {
        case .unreachable(let failure, _), .rejected(let failure, _): failure.mayBeLocal
        case .unknownApp, .lacksParentToken: true
        case .token, .tooSoon, .noLeader, .timedOut, .tooManyWaiting, .nothingToOffer: false
        }
    }
}
