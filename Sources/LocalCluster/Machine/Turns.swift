internal import ClusterObservation
internal import Synchronization

/// A counting semaphore, so that tests run only a few clusters side by side.
package final class Turns: Sendable {
    private let capacity: Int
    private let taken = Mutex(0)

    package init(capacity: Int) { self.capacity = capacity }

    /// Runs `body` once there is room or, if it keeps the processors busy, once nothing else runs.
    package func take<Value>(alone: Bool = false, _ body: () async throws -> Value) async throws -> Value {
        let share = alone ? capacity : 1
        while !reserve(share) { try await letPass(.milliseconds(alone ? 500 : 100)) }
        defer { taken.withLock { $0 -= share } }
        return try await body()
    }

    private func reserve(_ share: Int) -> Bool {
        taken.withLock { taken in
            guard taken + share <= capacity else { return false }
            taken += share
            return true
        }
    }
}
