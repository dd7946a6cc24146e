/// The outcome of a request for a credential.
package enum CallOutcome: Hashable, Sendable {
    /// WeChat returned this token and its `expires_in`.
    case issued(token: Token, lifetime: Duration)
    /// WeChat responded with an errcode.
    ///
    /// Nothing was rotated.
    case rejected(Rejection)
    /// The request was never sent, so nothing was rotated.
    case notSent(FetchFailure)
    /// WeChat may have processed the request.
    ///
    /// `isLate` is true if the request may have gone out after its deadline.
    case unknown(FetchFailure, isLate: Bool = false)

    var contact: Contact {
        switch self {
        case .issued: .reached
        case .rejected(let rejection): rejection.failure.contact
        case .notSent(let failure), .unknown(let failure, _): failure.contact
        }
    }
}
