import KeeperCore
import Synchronization

/// Collects the signs of a fault that gateway calls and logins show, so that the node can check for itself.
///
/// The loop picks them up at least once a second. No amount of failing calls can therefore flood its inbox.
package final class CallWatch: Sendable {
    private struct Signs {
        /// The start of the first call since WeChat last responded to any.
        var waitingSince: ContinuousClock.Instant?
        var hasFailure = false
        var rejectedApps: Set<AppID> = []
    }

    private static let slowAfter = Duration.seconds(1)

    private let signs = Mutex(Signs())

    package init() {}

    package func callBegan() {
        signs.withLock { $0.waitingSince = $0.waitingSince ?? .now }
    }

    package func weChatResponded() {
        signs.withLock { $0.waitingSince = nil }
    }

    package func callFailed() {
        signs.withLock { $0.hasFailure = true }
    }

    func addressWasRejected(for app: AppID) {
        signs.withLock { _ = $0.rejectedApps.insert(app) }
    }

    /// Returns the events for the core, and forgets the signs behind them.
    func takeEvents() -> [Event] {
        signs.withLock { signs in
            var events = signs.rejectedApps.map(Event.addressSuspected)
            signs.rejectedApps = []

            let isSlow = signs.waitingSince.map { $0.duration(to: .now) >= Self.slowAfter } ?? false
            if isSlow || signs.hasFailure {
                events.append(.weChatSuspected)
                signs = Signs()
            }
            return events
        }
    }
}
