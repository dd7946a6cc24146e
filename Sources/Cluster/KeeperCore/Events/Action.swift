/// Something for the shell to do.
///
/// The shell performs actions in the order in which they are returned.
package indirect enum Action: Sendable {
    /// Send a command to the store, without retries and with a timeout of `Schedule.commandTimeout`.
    case send(StoreCommand)
    /// Fetch a credential from WeChat, without retries.
    case call(Call)
    /// Ask WeChat whether a token works.
    case probe(Probe)
    /// Ask WeChat, with this token, for the account's daily limit of `stable_token` calls.
    case askForQuota(Probe)
    /// Forward a request to another node, with a timeout of `Forward.timeout` per attempt.
    ///
    /// There is a second attempt only if that node rejected the timestamp of the first.
    case forward(Forward)
    /// Ask a member for its status, with a timeout of `Schedule.statusTimeout`.
    case requestStatus(NodeStatus)
    /// Send WeChat a request without credentials on a new connection, with a timeout of `Schedule.weChatCheckTimeout`.
    case checkWeChat
    /// Like `probe`, but to find out whether WeChat accepts this node's IP address.
    case checkAddress(Probe)
    case respond(WaiterID, RefreshResponse)
    case note(Notice)

    // `Snapshot.apply` performs the remaining actions.

    /// Add a credential to the snapshot, or replace it there.
    case publish(CredentialState)
    /// Publish many credentials at once, for example after a takeover, a store outage or a change of apps.
    ///
    /// A credential that is being written to the store is left out. It gets its own `publish` once the
    /// store has replied.
    case publishAll([CredentialState])
    /// Remove a credential from the snapshot.
    case unpublish(CredentialID)

    package struct Call: Sendable {
        package var credentialID: CredentialID
        /// The account that the result will be stored under; see `AppSpec.account`.
        package var account: Fingerprint?
        package var kind: CallKind
        /// The request must not be sent after this time.
        ///
        /// See rule 1 of `CallGuard`.
        package var deadline: Instant
    }

    package struct Probe: Sendable {
        package var credentialID: CredentialID
        /// The account that the token belongs to; see `AppSpec.account`.
        package var account: Fingerprint?
        package var token: Token
        package var deadline: Instant
        /// Whether a client has reported the token.
        package var settlesReport = false

        init(of id: CredentialID, _ credential: Credential, deadline: Instant) {
            credentialID = id
            account = credential.account
            token = credential.token
            self.deadline = deadline
        }
    }
}
