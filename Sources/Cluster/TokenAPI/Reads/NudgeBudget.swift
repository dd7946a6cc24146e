import KeeperCore
import Synchronization

/// Limits how often this node nudges the leader.
///
/// Some programs ask for the token before every call, and WeChat reportedly allows only 1000 checks a day. A node
/// sends at most 75 nudges per app and day, so three nodes leave room for a classic token's 720 routine checks.
final class NudgeBudget: Sendable {
    /// A token bucket that starts out full.
    private struct Bucket {
        let capacity: Int
        let refillInterval: Duration
        var minSpacing = Duration.zero

        var fullAt = Instant.origin
        var nextAllowed = Instant.origin

        mutating func spend(at now: Instant) {
            fullAt = max(fullAt, now) + refillInterval
            let emptyUntil = fullAt - refillInterval * (capacity - 1)
            nextAllowed = max(emptyUntil, now + minSpacing)
        }
    }

    private struct Buckets {
        var byApp: [AppID: Bucket] = [:]
        /// Keeps a program that reads thousands of apps from delaying renewals and reports.
        var shared = Bucket(capacity: 50, refillInterval: .milliseconds(50))
    }

    private static let newAppBucket = Bucket(capacity: 3, refillInterval: .seconds(20 * 60), minSpacing: .seconds(2))

    private let buckets = Mutex(Buckets())

    /// Spends one of the app's nudges, or returns false if it is too soon for another.
    func spend(for app: AppID, at now: Instant) -> Bool {
        buckets.withLock { buckets in
            var appBucket = buckets.byApp[app] ?? Self.newAppBucket
            guard now >= appBucket.nextAllowed, now >= buckets.shared.nextAllowed else { return false }

            appBucket.spend(at: now)
            buckets.byApp[app] = appBucket
            buckets.shared.spend(at: now)
            return true
        }
    }
}
