/// Something that a person should look at.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum Alarm: Hashable, Codable, Sendable {
    // About the node or the cluster.

    case notReady(NodeHealth.ReasonNotReady)
    /// The cause is nil until the first command has failed.
    case storeUnreachable(cause: StoreError?)
    case storeRefuses(StoreRefusal)
    /// A single node cannot use its disk; without a refusal, the disk is too slow.
    case stateFile(StoreRefusal?)
    /// The store holds something that was written without this cluster's secret.
    case foreignWriting
    case noLeader
    /// The node runs on with its previous configuration, and may not start again.
    case reloadFailed(NodeName, ReloadFailure)
    /// A certificate that the node shows, or one in its chain, expires soon.
    case certificateExpiring(NodeName, CertificateRole, timeLeft: Duration)
    case certificateExpired(NodeName, CertificateRole)
    /// The node runs on with its previous certificates, and would not start again.
    case certificateUnusable(NodeName, CertificateRole, CertificateFailure)
    case registry(NodeName, RegistryFailure)
    /// The node at this address has our name.
    case nameContested(address: String)
    /// The configuration of `node` differs from those of all `peers` in the same way.
    case differs(Difference.Kind, node: NodeName, peers: [NodeName])
    /// Counts the differences that got no alarm of their own; the kind is `appsDiffer` or `clientsDiffer`.
    case moreDifferences(Kind, count: Int)
    case nodeMissing(NodeName, silence: Duration)
    /// The node's last message to the webhook, perhaps a test, was not delivered.
    case webhookFailing(NodeName, error: Excerpt)

    // About one token or ticket.

    /// There is none to serve; without a failure, it is being fetched.
    case noToken(CredentialID, FetchFailure?)
    /// A classic token cannot be renewed while the store is away.
    case classicExpiring(CredentialID, timeLeft: Duration)
    /// WeChat rejects the app's configuration, so asking again cannot help.
    case stopped(CredentialID, FetchFailure)
    /// The last call failed, and will be repeated.
    case failing(CredentialID, FetchFailure)
    /// WeChat refuses calls through a node's gateway.
    case addressRefused(CredentialID, FetchFailure)
    /// The token ended although no node of this cluster replaced it.
    case externalRotation(CredentialID, isSingleNode: Bool)

    // About calls through the gateway.
    /// WeChat refuses a path because it was called too often: today, or else in this minute or hour.
    case quotaUsedUp(FailedCalls, isDaily: Bool)
    /// Most calls of an app have failed for five minutes.
    case callsFailing(FailedCalls, percent: Int)
    /// The store refuses the call log and the usage.
    case callsUnrecorded(NodeName, StoreError)

    case callbacks(CallbackAlarm)

    /// The names that monitoring sees, the gravest first.
    package enum Kind: String, Codable, Sendable, CaseIterable {
        case notReady = "not-ready"
        case storeUnreachable = "redis-unreachable"
        case storeRefuses = "redis-refusing"
        case stateFile = "state-file"
        case foreignWriting = "redis-foreign"
        case noLeader = "no-leader"
        case noToken = "no-token"
        case certificateExpired = "certificate-expired"
        case reloadFailed = "reload-failed"
        case registry
        case classicExpiring = "classic-expiring"
        case nameContested = "name-contested"
        case clientsDiffer = "clients-differ"
        case appsDiffer = "apps-differ"
        case stopped
        case addressRefused = "address-refused"
        case inboxFailing = "inbox-failing"
        case eventsLost = "events-lost"
        case pushesRefused = "pushes-refused"
        case pushesUnanswered = "pushes-unanswered"
        case quotaUsedUp = "quota-used-up"
        case callsFailing = "calls-failing"
        case inboxFilling = "inbox-filling"
        case eventsWaiting = "events-waiting"
        case externalRotation = "external-rotation"
        case nodeMissing = "node-missing"
        case failing
        case webhookFailing = "webhook-failing"
        case certificateUnusable = "certificate-unusable"
        case certificateExpiring = "certificate-expiring"
        case callsUnrecorded = "calls-unrecorded"
    }

    package var kind: Kind {
        switch self {
        case .notReady: .notReady
        case .storeUnreachable: .storeUnreachable
        case .storeRefuses: .storeRefuses
        case .stateFile: .stateFile
        case .foreignWriting: .foreignWriting
        case .noLeader: .noLeader
        case .reloadFailed: .reloadFailed
        case .registry: .registry
        case .certificateExpiring: .certificateExpiring
        case .certificateExpired: .certificateExpired
        case .certificateUnusable: .certificateUnusable
        case .nameContested: .nameContested
        case .differs(let difference, _, _): difference.alarmKind
        case .moreDifferences(let kind, _): kind
        case .nodeMissing: .nodeMissing
        case .webhookFailing: .webhookFailing
        case .noToken: .noToken
        case .classicExpiring: .classicExpiring
        case .stopped: .stopped
        case .failing: .failing
        case .addressRefused: .addressRefused
        case .externalRotation: .externalRotation
        case .quotaUsedUp: .quotaUsedUp
        case .callsFailing: .callsFailing
        case .callsUnrecorded: .callsUnrecorded
        case .callbacks(let alarm): alarm.kind
        }
    }

    /// The token or ticket; nil if the alarm is about the node or the cluster.
    package var credentialID: CredentialID? {
        switch self {
        case .noToken(let id, _), .classicExpiring(let id, _), .stopped(let id, _), .failing(let id, _),
            .addressRefused(let id, _), .externalRotation(let id, _):
            id
        case .quotaUsedUp(let calls, _), .callsFailing(let calls, _):
            CredentialID(calls.app)
        case .callsUnrecorded, .notReady, .storeUnreachable, .storeRefuses, .stateFile, .foreignWriting, .noLeader,
            .reloadFailed, .registry, .nameContested, .differs, .moreDifferences, .nodeMissing, .certificateExpiring,
            .certificateExpired, .certificateUnusable, .webhookFailing, .callbacks:
            nil
        }
    }

    /// The failed call behind the alarm, if there is one.
    package var failure: FetchFailure? {
        switch self {
        case .noToken(_, let failure): failure
        case .stopped(_, let failure), .failing(_, let failure), .addressRefused(_, let failure): failure
        case .notReady, .storeUnreachable, .storeRefuses, .stateFile, .foreignWriting, .noLeader, .reloadFailed,
            .registry, .nameContested, .differs, .moreDifferences, .nodeMissing, .certificateExpiring,
            .certificateExpired, .certificateUnusable, .webhookFailing, .classicExpiring, .externalRotation,
            .quotaUsedUp, .callsFailing, .callsUnrecorded, .callbacks:
            nil
        }
    }

    /// The same alarm with another `failure`; unchanged if its kind has none.
    package func replacingFailure(with failure: FetchFailure) -> Alarm {
        switch self {
        case .noToken(let id, _): .noToken(id, failure)
        case .stopped(let id, _): .stopped(id, failure)
        case .failing(let id, _): .failing(id, failure)
        case .addressRefused(let id, _): .addressRefused(id, failure)
        case .notReady, .storeUnreachable, .storeRefuses, .stateFile, .foreignWriting, .noLeader, .reloadFailed,
            .registry, .nameContested, .differs, .moreDifferences, .nodeMissing, .certificateExpiring,
            .certificateExpired, .certificateUnusable, .webhookFailing, .classicExpiring, .externalRotation,
            .quotaUsedUp, .callsFailing, .callsUnrecorded, .callbacks:
            self
        }
    }

    /// How long the token has left, if the alarm is `classicExpiring`.
    package var timeLeft: Duration? {
        guard case .classicExpiring(_, let timeLeft) = self else { return nil }
        return timeLeft
    }
}
