import HTTPTypes
package import KeeperConfiguration
import Localization
import Synchronization

/// Enforces each client's `limits` on this node.
///
/// The counts survive a reload.
///
/// It uses the generic cell rate algorithm: each request adds one interval to the client's debt, the debt shrinks as
/// time passes, and a request is rejected if the debt would exceed the burst.
package final class RateLimiter: Sendable {
    package enum Kind: String, Sendable {
        case reads
        case reports
        case calls
        /// Log lines about a client's rejected calls.
        case loggedRejections
        /// Call log entries about a client's rejected calls.
        case recordedRejections

        /// How much unused rate a client can save up for a burst.
        fileprivate var burst: Duration {
            switch self {
            case .reads, .calls: .seconds(1)
            // All servers in a farm notice an invalid token at the same moment.
            case .reports: .seconds(20)
            case .loggedRejections: .seconds(60)
            case .recordedRejections: .seconds(1000)
            }
        }

        /// Returns the rate per second, or nil if it is unlimited.
        fileprivate func rate(in limits: Limits) -> Int? {
            switch self {
            case .reads: limits.reads
            case .reports: limits.reports
            case .calls: limits.calls
            case .loggedRejections, .recordedRejections: 1
            }
        }
    }

    package enum Decision: Equatable, Sendable {
        case admitted
        case rejected(retryAfter: Duration)
    }

    private struct Account: Hashable {
        let client: String
        let kind: Kind
    }

    private let debtFreeAt = Mutex<[Account: ContinuousClock.Instant]>([:])

    package init() {}

    /// Counts a request, or throws 429 with the time to wait if the client is over its limit.
    package func admit(_ client: Client, _ kind: Kind) throws(APIError) {
        guard let rate = kind.rate(in: client.limits) else { return }
        guard case .rejected(let wait) = tryToAdmit(client, kind) else { return }
        let message = Message.rateLimited(client: client.id, limit: "limits.\(kind.rawValue): \(rate)/s")
        throw APIError(.tooManyRequests, message, client: client.id, retryAfter: wait)
    }

    /// Decides whether a request is within the limit, and counts it only if it is.
    package func tryToAdmit(_ client: Client, _ kind: Kind, at now: ContinuousClock.Instant = .now) -> Decision {
        guard let rate = kind.rate(in: client.limits) else { return .admitted }
        let interval = Duration.seconds(1) / rate
        let account = Account(client: client.id, kind: kind)
        return debtFreeAt.withLock { debtFreeAt in
            let end = max(debtFreeAt[account, default: now], now) + interval
            let excess = end - now - kind.burst
            guard excess <= .zero else { return .rejected(retryAfter: excess) }
            debtFreeAt[account] = end
            return .admitted
        }
    }
}
