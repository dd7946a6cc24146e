import Basics

// The console, the health checks, the metrics and the drills all use these state names, so that they agree.

/// Whether the node can use Redis.
package enum RedisState: String, Codable, Sendable {
    case reachable
    case unreachable
    /// Redis replies with errors.
    case rejecting
    /// A single node has no Redis.
    case notConfigured = "none"
}

/// The health of a credential.
///
/// If several cases apply, the most serious one is used. They are listed in that order.
package enum CredentialCondition: String, Codable, Sendable, CaseIterable {
    /// There is no credential to serve.
    case missing
    /// It is served, but the last attempt to renew it failed.
    case failing
    /// It is served, but may have been replaced.
    case inDoubt = "in-doubt"
    case healthy
}

extension RedisState {
    package init(_ health: NodeHealth, isSingleNode: Bool) {
        if isSingleNode {
            self = .notConfigured
        } else if health.storeRejection != nil {
            self = .rejecting
        } else {
            self = health.isStoreReachable ? .reachable : .unreachable
        }
    }
}

extension CredentialStatus {
    /// Zero if there is no credential.
    package var secondsLeft: Int64 { left?.wholeSeconds ?? 0 }

    package var state: CredentialCondition {
        switch condition {
        case .missing: .missing
        case .failing: .failing
        case .inDoubt: .inDoubt
        case .healthy: .healthy
        }
    }
}
