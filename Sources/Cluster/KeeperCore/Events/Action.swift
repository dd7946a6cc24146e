/// Something for the shell to do, in the order given.
package indirect enum Action: Sendable {
    /// Send a command to the store, once, and give up after `Schedule.commandTimeout`.
    case send(StoreCommand)
    /// Ask WeChat for a credential, once.
    case call(Call)
    /// Ask WeChat whether a token works.
    case probe(Probe)
    /// Pass a request on to another node, and give each attempt up after `Forward.timeout`.
    ///
    /// There is a second attempt only if that node has rejected the time in the first.
    case forward(Forward)
    case answer(WaiterID, RefreshAnswer)
    case note(Notice)

    // `Snapshot.apply` carries out the rest.

    /// Add a credential to the snapshot, or replace it there.
    case publish(CredentialState)
    /// Publish many credentials at once, as after a takeover, an outage of the store or a change of apps.
    ///
    /// One that is on its way to the store is left out, and gets a `publish` when the store has replied.
    case publishAll([CredentialState])
    /// Remove a credential from the snapshot.
    case unpublish(CredentialID)

    package struct Call: Sendable {
        package var credentialID: CredentialID
        /// The account that the result will be stored under; see `AppSpec.account`.
        package var account: Fingerprint?
        package var kind: CallKind
        /// Nothing may be sent after this; see rule 1 of `CallGuard`.
        package var deadline: Instant
    }

    package struct Probe: Sendable {
        package var credentialID: CredentialID
        /// The account that the token belongs to; see `AppSpec.account`.
        package var account: Fingerprint?
        package var token: Token
        package var deadline: Instant
    }
}
