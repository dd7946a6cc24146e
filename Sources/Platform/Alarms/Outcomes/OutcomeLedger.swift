import KeeperCore
import Synchronization

/// Counts a node's requests as served or failed, for the `requests-failing` alarm and the metrics.
///
/// It is thread-safe. Recording a served request takes a short lock and, once the client is known, allocates nothing.
package final class OutcomeLedger: Sendable {
    /// The labels of one counter.
    package struct Labels: Hashable, Sendable {
        /// Empty if the program is not a client, and `other` beyond 1,000 counters.
        package var client: String
        package let kind: RequestOutcome.Kind
    }

    /// The requests since the node started.
    package struct Total: Equatable, Sendable {
        package var served = 0
        package var failed = 0
    }

    private struct State {
        var table = OutcomeTable()
        var totals: [Labels: Total] = [:]
        var sharedAt = Instant.origin
    }

    private static let maxTotals = 1000

    private let origin = ContinuousClock.now
    private let state = Mutex(State())

    package init() {}

    package var totals: [Labels: Total] { state.withLock { $0.totals } }

    /// The recent outcomes, with times relative to now.
    package var table: OutcomeTable { state.withLock { $0.table }.relative(to: now) }

    /// The time since another node last asked for the table, or else since this node started.
    package var timeSinceShared: Duration { now - state.withLock { $0.sharedAt } }

    package func record(_ outcome: RequestOutcome) {
        state.withLock { state in
            state.table.add(outcome, at: now)

            var labels = Labels(client: outcome.program.client ?? "", kind: outcome.kind)
            if state.totals.count >= Self.maxTotals, state.totals[labels] == nil {
                labels.client = "other"
            }
            if outcome.failure == nil {
                state.totals[labels, default: Total()].served += 1
            } else {
                state.totals[labels, default: Total()].failed += 1
            }
        }
    }

    /// Returns the `table` for another node.
    package func share() -> OutcomeTable {
        state.withLock { $0.sharedAt = now }
        return table
    }

    /// Drops old outcomes, and starts to count the requests that fail on other nodes.
    ///
    /// Call it every few seconds.
    package func update(following peers: [OutcomeTable]) {
        state.withLock { $0.table.update(following: peers, at: now) }
    }

    private var now: Instant { Instant(.now - origin) }
}

extension RequestOutcome.Program {
    fileprivate var client: String? {
        switch self {
        case .client(let id), .lockedOut(let id, _): id
        case .unknown, .scanner, .keyless, .subscriber, .weChat: nil
        }
    }
}
