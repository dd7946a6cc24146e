import Basics
import KeeperCore

// The status page, the health checks and the metrics all use these words for a state, so that they agree.

extension StatusDocument.RedisState {
    init(_ health: NodeHealth, isSingleNode: Bool) {
        if isSingleNode {
            self = .notConfigured
        } else if health.storeRefusal != nil {
            self = .refusing
        } else {
            self = health.isStoreReachable ? .reachable : .unreachable
        }
    }
}

extension CredentialStatus {
    /// Zero if there is no credential.
    var secondsLeft: Int64 { left?.wholeSeconds ?? 0 }

    var state: StatusDocument.State {
        switch condition {
        case .missing: .missing
        case .failing: .failing
        case .inDoubt: .uncertain
        case .healthy: .healthy
        }
    }
}
