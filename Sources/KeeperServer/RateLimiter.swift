import KeeperConfiguration
import NIOCore
import Synchronization

/// Enforces each client's `limits` at this node (GCRA); the counts survive a reload.
final class RateLimiter: Sendable {
    enum Kind: String { case reads, reports, calls, loggedRefusals }

    private struct Key: Hashable {
        let client: String
        let kind: Kind
    }

    /// When each allowance will be whole again.
    private let recovery = Mutex<[Key: NIODeadline]>([:])

    /// Counts a request and returns nil, or returns how long the client has to wait and counts nothing.
    func wait(for client: Client, _ kind: Kind, at now: NIODeadline = .now()) -> Duration? {
        guard let rate = client.limits[kind] else { return nil }
        // Reports come in bursts, when a whole farm finds its token dead.
        let burst = TimeAmount.seconds(kind == .reports ? 20 : kind == .loggedRefusals ? 60 : 1)
        func take(from end: inout NIODeadline) -> Duration? {
            let next = max(end, now) + .nanoseconds(1_000_000_000 / Int64(rate))
            guard next <= now + burst else { return Duration(next - (now + burst)) }
            end = next
            return nil
        }
        return recovery.withLock { take(from: &$0[Key(client: client.id, kind: kind), default: now]) }
    }
}

extension Limits {
    /// Requests per second; nil for no limit.
    subscript(kind: RateLimiter.Kind) -> Int? {
        switch kind {
        case .reads: reads
        case .reports: reports
        case .calls: calls
        case .loggedRefusals: 1
        }
    }
}
