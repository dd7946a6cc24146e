import Synchronization

/// Limits how many operations run at once for each key, and queues the rest in order of arrival.
///
/// The queues have no size limit, so the caller must bound the number of operations.
package final class ConcurrencyLimiter<Key: Hashable & Sendable>: Sendable {
    /// An operation's place in a queue.
    private final class Ticket: Sendable {
        /// Yields once the operation may start.
        let admission = AsyncStream<Void>.makeStream()
    }

    private let limit: Int
    /// The first `limit` operations in each queue are running, and the others are waiting.
    private let queues = Mutex<[Key: [Ticket]]>([:])

    package init(limit: Int) {
        self.limit = limit
    }

    /// Runs `operation` as soon as the limit allows.
    ///
    /// - Returns: Nil if the deadline passed or the task was cancelled while the operation was still waiting.
    package func run<Value, Failure>(
        for key: Key,
        before deadline: ContinuousClock.Instant,
        operation: () async throws(Failure) -> Value
    ) async throws(Failure) -> Value? {
        let ticket = Ticket()
        let position = enqueue(ticket, for: key)
        defer { remove(ticket, for: key) }

        if position > limit {
            let isAdmitted = await withTimeout(deadline - .now) { await ticket.admission.stream.contains { true } }
            guard isAdmitted == true else { return nil }
        }
        return try await operation()
    }

    /// Returns the ticket's position, counting from 1.
    private func enqueue(_ ticket: Ticket, for key: Key) -> Int {
        queues.withLock { queues in
            queues[key, default: []].append(ticket)
            return queues[key, default: []].count
        }
    }

    private func remove(_ ticket: Ticket, for key: Key) {
        queues.withLock { queues in
            guard var queue = queues.removeValue(forKey: key), let index = queue.firstIndex(where: { $0 === ticket })
            else { preconditionFailure("a ticket is removed only once") }

            let wasRunning = index < limit
            if wasRunning, let firstWaiting = queue.dropFirst(limit).first {
                firstWaiting.admission.continuation.yield()
            }
            queue.remove(at: index)
            queues[key] = queue.isEmpty ? nil : queue
        }
    }
}
