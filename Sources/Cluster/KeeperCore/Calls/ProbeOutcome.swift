/// The outcome of a probe.
///
/// A probe is a read-only call that tests whether a token still works.
package enum ProbeOutcome: Hashable, Sendable {
    case alive
    /// The errcode is 40001, 40014 or 42001.
    case dead(errcode: Int)
    /// WeChat rejected the probe itself, for example because its quota is used up.
    case rejected(Rejection)
    /// WeChat could not be reached or gave no usable response.
    case inconclusive(FetchFailure)

    /// Why the probe failed, or nil if it gave a definite answer.
    var failure: FetchFailure? {
        var failure: FetchFailure? =
            switch self {
            case .alive, .dead: nil
            case .rejected(let rejection): rejection.failure
            case .inconclusive(let failure): failure
            }
        failure?.isCheck = true
        return failure
    }

    var contact: Contact {
        guard case .inconclusive(let failure) = self else { return .reached }
        return failure.contact
    }
}
