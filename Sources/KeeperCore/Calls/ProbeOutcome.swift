/// What came of a probe, which is a harmless call that shows whether a token still works.
package enum ProbeOutcome: Hashable, Sendable {
    case alive
    /// The errcode is 40001, 40014 or 42001.
    case dead(errcode: Int)
    /// WeChat refused the question itself, for example because its quota is used up.
    case refused(Refusal)
    /// WeChat could not be asked.
    case inconclusive(FetchFailure)

    var contact: Contact {
        guard case .inconclusive(let failure) = self else { return .met }
        return failure.contact
    }
}
