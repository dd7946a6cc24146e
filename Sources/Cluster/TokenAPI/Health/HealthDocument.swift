import Basics
import KeeperCore

/// The response body for `GET /readyz` and `GET /health`.
///
/// See `StatusDocument` for the fields.
struct HealthDocument: Encodable {
    struct AppCounts: Encodable {
        let total: Int
        let healthy: Int
        let unhealthy: Int
    }

    let node: NodeName
    let role: String
    let leader: NodeName?
    let epoch: Epoch
    let leaseLeftMs: Int64?
    let ready: Bool
    let reasons: [String]
    let faults: [NodeFault]
    let redis: RedisState
    let syncAgeMs: Int64?
    let stale: Bool
    let apps: AppCounts

    init(_ health: NodeHealth, isSingleNode: Bool) {
        node = health.node
        role = health.role.rawValue
        leader = health.leader
        epoch = health.epoch
        leaseLeftMs = health.leaseLeft?.milliseconds
        ready = health.isReady
        reasons = health.reasonsNotReady.map(\.rawValue)
        faults = health.faults
        redis = RedisState(health, isSingleNode: isSingleNode)
        syncAgeMs = health.syncAge?.milliseconds
        stale = health.isStale
        apps = AppCounts(
            total: health.appCount,
            healthy: health.appCount - health.unhealthyAppCount,
            unhealthy: health.unhealthyAppCount
        )
    }
}
