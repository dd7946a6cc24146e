/// What came of a request for a credential.
package enum CallOutcome: Hashable, Sendable {
    /// WeChat returned this token and its `expires_in`.
    case issued(token: Token, life: Duration)
    /// WeChat answered with an errcode; nothing was rotated.
    case refused(Refusal)
    /// The request never left; nothing was rotated.
    case notSent(FetchFailure)
    /// The request may have been carried out; `isLate` if it may even have left after its deadline.
    case unknown(FetchFailure, isLate: Bool = false)

    var contact: Contact {
        switch self {
        case .issued: .met
        case .refused(let refusal): refusal.failure.contact
        case .notSent(let failure), .unknown(let failure, _): failure.contact
        }
    }
}
