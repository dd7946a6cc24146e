/// A problem with the lease, the store or a credential that an operator should look at.
package enum ClusterAlarm: Hashable, Sendable {
    // About the node or the cluster.

    case notReady(NodeHealth.ReasonNotReady)
    /// The cause is nil until the first command has failed.
    case storeUnreachable(cause: StoreError?)
    case storeRejecting(StoreRejection)
    /// This node cannot reach the store or is rejected by it, but other nodes are working.
    case localOutage(node: NodeName, cause: StoreError)
    /// A single node cannot use its disk. Nil means that the disk is too slow.
    case stateFile(StoreRejection?)
    /// The store holds something that was written without this cluster's secret.
    case foreignData
    case noLeader
    /// The node at this address has our name.
    case duplicateNodeName(address: String)
    /// The apps or clients in the files of `peers` are not the same as on `node`.
    case nodesDiffer(node: NodeName, peers: [NodeName])

    // About one token or ticket.

    /// There is no credential to serve. If the failure is nil, one is still being fetched.
    case noToken(CredentialID, FetchFailure?)
    /// This node cannot renew a classic token without the store, and cannot rely on its peers to do so.
    case classicExpiring(CredentialID, timeLeft: Duration)
    /// WeChat rejects the app's configuration, so retrying cannot help.
    case stopped(CredentialID, FetchFailure)
    /// The last call failed, and will be retried.
    case failing(CredentialID, FetchFailure)
    /// WeChat rejects calls that use the token, because the node's address is not on the allow-list.
    case addressRejected(CredentialID, FetchFailure)
    /// The token became invalid although no node in this cluster replaced it.
    case externalRotation(CredentialID, isSingleNode: Bool, isStable: Bool)

    /// The alarm names exposed to monitoring, most serious first.
    package enum Kind: String, Sendable, CaseIterable {
        case notReady = "not-ready"
        case storeUnreachable = "redis-unreachable"
        case storeRejecting = "redis-rejecting"
        case stateFile = "state-file"
        case foreignData = "redis-foreign-data"
        case noLeader = "no-leader"
        case noToken = "no-token"
        case classicExpiring = "classic-expiring"
        case localOutage = "node-cannot-reach-redis"
        case duplicateNodeName = "duplicate-node-name"
        case nodesDiffer = "nodes-differ"
        case stopped = "credentials-rejected"
        case addressRejected = "address-rejected"
        case externalRotation = "external-rotation"
        case failing = "renewal-failing"
        case checkFailing = "check-failing"
    }

    package var kind: Kind {
        switch self {
        case .notReady: .notReady
        case .storeUnreachable: .storeUnreachable
        case .storeRejecting: .storeRejecting
        case .localOutage: .localOutage
        case .stateFile: .stateFile
        case .foreignData: .foreignData
        case .noLeader: .noLeader
        case .duplicateNodeName: .duplicateNodeName
        case .nodesDiffer: .nodesDiffer
        case .noToken: .noToken
        case .classicExpiring: .classicExpiring
        case .stopped: .stopped
        case .failing(_, let failure): failure.isCheck ? .checkFailing : .failing
        case .addressRejected: .addressRejected
        case .externalRotation: .externalRotation
        }
    }

    /// The token or ticket, or nil if the alarm is about the node or the cluster.
    package var credentialID: CredentialID? {
        switch self {
        case .noToken(let id, _), .classicExpiring(let id, _), .stopped(let id, _), .failing(let id, _),
            .addressRejected(let id, _), .externalRotation(let id, _, _):
            id
        default:
            nil
        }
    }

    /// The failed call behind the alarm, if there is one.
    package var failure: FetchFailure? {
        switch self {
        case .noToken(_, let failure): failure
        case .stopped(_, let failure), .failing(_, let failure), .addressRejected(_, let failure): failure
        default: nil
        }
    }

    /// Returns a copy with the failure's reason replaced.
    ///
    /// Alarms that do not carry a failure are returned unchanged.
    package func replacingReason(with reason: FetchFailure.Reason) -> ClusterAlarm {
        guard var failure else { return self }
        failure.reason = reason
        return switch self {
        case .noToken(let id, _): .noToken(id, failure)
        case .stopped(let id, _): .stopped(id, failure)
        case .failing(let id, _): .failing(id, failure)
        case .addressRejected(let id, _): .addressRejected(id, failure)
        default: self
        }
    }

    /// How long the token has left, if the alarm is `classicExpiring`.
    package var timeLeft: Duration? {
        guard case .classicExpiring(_, let timeLeft) = self else { return nil }
        return timeLeft
    }
}
