import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Synchronization

/// This node's `InboxReport`, in which deliveries record how they went.
final class OwnReport: Sendable {
    private struct State {
        var report: InboxReport
        /// When each entry in `report.unreachable` expires.
        var unreachableUntil: [Subscriber.ID: ContinuousClock.Instant] = [:]
    }

    /// How long a node leaves a subscriber to the others before it tries again, which may delay a few events.
    private static let unreachableDuration = Duration.seconds(300)
    /// Limits the size of the report.
    private static let maxUnreachable = 1000

    private let state: Mutex<State>

    init(node: NodeName) {
        state = Mutex(State(report: InboxReport(node: node)))
    }

    var value: InboxReport { state.withLock { $0.report } }

    func update(_ change: (inout InboxReport) -> Void) {
        state.withLock { change(&$0.report) }
    }

    func recordFailure(_ cause: DeliveryFailure, of subscriber: Subscriber.ID) {
        update { $0.queues[subscriber, default: QueueReport()].lastFailure = DatedFailure(cause: cause, at: .now) }
        if cause.isConnectionFailure {
            setReachable(false, subscriber)
        }
    }

    /// Records whether this node can deliver to a subscriber.
    func setReachable(_ isReachable: Bool, _ subscriber: Subscriber.ID) {
        state.withLock { state in
            if isReachable {
                state.report.unreachable.remove(subscriber)
                state.unreachableUntil[subscriber] = nil
            } else if state.report.unreachable.count < Self.maxUnreachable {
                state.report.unreachable.insert(subscriber)
                state.unreachableUntil[subscriber] = .now + Self.unreachableDuration
            }
        }
    }

    /// Gives this node another chance at the subscribers that it has left to the others for long enough.
    func expireUnreachable() {
        for (subscriber, expiry) in state.withLock({ $0.unreachableUntil }) where expiry < .now {
            setReachable(true, subscriber)
        }
    }
}
