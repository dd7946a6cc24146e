import Basics
import HTTPTypes
import HummingbirdCore
import KeeperCore
import KeeperHTTP
import KeeperNode
import Synchronization

/// What load balancers and supervisors ask without a key; no answer names an app or an address.
struct HealthController: Sendable {
    let provider: any Provider
    let cache = HealthCache()

    /// `GET /livez` ignores Redis and WeChat, so that their outages never get a node restarted.
    func liveness(_ request: Request, context: RouteContext) -> Response {
        Response(verdict: "alive", provider.now - provider.state.lastEventAt < Schedule.stuckAfter)
    }

    /// `GET /leader`.
    func leadership(_ request: Request, context: RouteContext) -> Response {
        Response(verdict: "leader", provider.state.isLeader(at: provider.now))
    }

    /// `GET /readyz` and `GET /health`.
    func readiness(_ request: Request, context: RouteContext) async -> Response { await cache.response(provider) }
}

/// Judging health means looking at every app, so a flood of questions shares one answer.
final class HealthCache: Sendable {
    /// The answer lasts far longer than it takes to make: 2 ms with one app, a quarter of a second with 10 000.
    private static let life = (least: Duration.milliseconds(2), perApp: Duration.microseconds(25))

    private let latest = Mutex<(answer: Task<Response, Never>, until: Instant)?>(nil)

    func response(_ provider: any Provider) async -> Response {
        let now = provider.now
        return await latest.withLock { latest in
            if let latest, now < latest.until { return latest.answer }
            let snapshot = provider.snapshot
            let answer = Task { Self.render(snapshot, at: now) }
            latest = (answer, now + Self.life.least + Self.life.perApp * snapshot.credentials.count)
            return answer
        }.value
    }

    private static func render(_ snapshot: Snapshot, at now: Instant) -> Response {
        struct Body: Encodable {
            let node: NodeName, role: String, leader: NodeName?, epoch: Epoch, leaseLeftMs: Int64?
            let ready: Bool, reasons: [String], redis: StatusDocument.RedisState, syncAgeMs: Int64?, stale: Bool,
                apps: [String: Int]
        }
        let health = snapshot.health(at: now)
        let body = Body(
            node: health.node,
            role: health.role.rawValue,
            leader: health.leader,
            epoch: health.epoch,
            leaseLeftMs: health.leaseLeft?.milliseconds,
            ready: health.isReady,
            reasons: health.reasonsNotReady.map(\.rawValue),
            redis: snapshot.redisState(health),
            syncAgeMs: health.syncAge?.milliseconds,
            stale: health.isStale,
            apps: [
                "total": health.appCount, "well": health.appCount - health.unhealthyAppCount,
                "ill": health.unhealthyAppCount,
            ]
        )
        return Response(json: body, status: health.isReady ? .ok : .serviceUnavailable)
    }
}

extension Snapshot {
    func redisState(_ health: NodeHealth) -> StatusDocument.RedisState {
        if isSingleNode { return .notConfigured }
        return health.storeRefusal != nil ? .refusing : health.isStoreReachable ? .reachable : .unreachable
    }
}

extension Response {
    fileprivate init(verdict name: String, _ holds: Bool) {
        self.init(json: [name: holds], status: holds ? .ok : .serviceUnavailable)
    }
}
