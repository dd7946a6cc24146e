import KeeperCore
import Localization

/// The parts of `GET /readyz` that a drill uses.
package struct Readiness: Decodable, Sendable {
    var node: String
    var leader: String?
    var epoch: UInt64
    var leaseLeftMs: Int64?
    var redis: RedisState
}

/// Follows the lease through responses from different nodes, some of which may be behind or cut off.
struct LeaseTracker {
    /// For each takeover, the time from the old leader's last renewal until the new leader was seen.
    private(set) var takeovers: [Duration] = []
    /// When the newest leader last renewed its lease, judging by the time left on it.
    private(set) var lastRenewal = Duration.zero
    private var epoch: UInt64?
    /// An estimate of `cluster.lease.ttl`, which nodes do not report.
    private var longestLease = Duration.zero

    /// Returns a note if the response shows a new term.
    mutating func observe(_ readiness: Readiness, at time: Duration) -> Localized? {
        guard let leader = readiness.leader else { return nil }
        if let epoch, readiness.epoch < epoch { return nil }

        var note: Localized?
        if epoch == nil {
            note = Localized(en: "node \(leader) is the leader", zh: "当前 leader 是节点 \(leader)")
        } else if readiness.epoch != epoch {
            takeovers.append(time - lastRenewal)
            note = Localized(en: "node \(leader) took over", zh: "节点 \(leader) 已接管")
        }

        let leaseLeft = Duration.milliseconds(readiness.leaseLeftMs ?? 0)
        epoch = readiness.epoch
        longestLease = max(longestLease, leaseLeft)
        let timeSinceRenewal = longestLease - leaseLeft
        lastRenewal = max(lastRenewal, time - timeSinceRenewal)
        return note
    }
}
