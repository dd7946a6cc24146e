import HTTPTypes
package import KeeperConfiguration
import Localization
import Synchronization

/// Enforces each client's `limits` at this node; the counts survive a reload.
///
/// It uses the generic cell rate algorithm: each request puts the client into debt by one interval, time pays the debt
/// off, and a request is refused if the debt would exceed the burst.
package final class RateLimiter: Sendable {
    package enum Kind: String, Sendable {
        case reads
        case reports
        case calls
        /// Lines in the log about a client's refused calls.
        case loggedRefusals
        /// Entries in the call log about them.
        case recordedRefusals

        /// For how long a client may save up its rate.
        fileprivate var burst: Duration {
            switch self {
            case .reads, .calls: .seconds(1)
            // A whole farm finds its token dead at the same moment.
            case .reports: .seconds(20)
            case .loggedRefusals: .seconds(60)
            case .recordedRefusals: .seconds(1000)
            }
        }

        /// Per second; nil for no limit.
        fileprivate func rate(in limits: Limits) -> Int? {
            switch self {
            case .reads: limits.reads
            case .reports: limits.reports
            case .calls: limits.calls
            case .loggedRefusals, .recordedRefusals: 1
            }
        }
    }

    package enum Decision: Equatable, Sendable {
        case admitted
        case refused(retryAfter: Duration)
    }

    private struct Account: Hashable {
        let client: String
        let kind: Kind
    }

    private let debtFreeAt = Mutex<[Account: ContinuousClock.Instant]>([:])

    package init() {}

    /// Counts a request; throws 429 with the time to wait if it is one too many.
    package func admit(_ client: Client, _ kind: Kind) throws(Failure) {
        guard let rate = kind.rate(in: client.limits) else { return }
        guard case .refused(let wait) = tryToAdmit(client, kind) else { return }
        let message = Message.rateLimited(client: client.id, limit: "limits.\(kind.rawValue): \(rate)/s")
        throw Failure(.tooManyRequests, message, client: client.id, retryAfter: wait)
    }

    /// Counts a request, unless it is refused.
    package func tryToAdmit(_ client: Client, _ kind: Kind, at now: ContinuousClock.Instant = .now) -> Decision {
        guard let rate = kind.rate(in: client.limits) else { return .admitted }
        let interval = Duration.seconds(1) / rate
        let account = Account(client: client.id, kind: kind)
        return debtFreeAt.withLock { debtFreeAt in
            let end = max(debtFreeAt[account, default: now], now) + interval
            let excess = end - now - kind.burst
            guard excess <= .zero else { return .refused(retryAfter: excess) }
            debtFreeAt[account] = end
            return .admitted
        }
    }
}
