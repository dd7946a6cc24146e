import Synchronization

/// Limits how many operations run at once for each key, and queues the rest in order of arrival.
///
/// The queues have no size limit, so the caller must bound the number of operations.
package final class ConcurrencyLimiter: Sendable {
    /// An operation's place in a queue.
    private final class Ticket: Sendable {
        private let admission = AsyncStream<Void>.makeStream()

        func admit() {
            admission.continuation.yield()
        }

        /// Returns false if the task is cancelled first.
        func waitForAdmission() async -> Bool {
            for await _ in admission.stream { return true }
            return false
        }
    }

    private let limit: Int
    /// The first `limit` operations in each queue are running, and the others are waiting.
    private let queues = Mutex<[String: [Ticket]]>([:])

    package init(limit: Int) {
        self.limit = limit
    }

    /// Runs `operation` as soon as the limit allows.
    ///
    /// - Returns: Nil if the deadline passed or the task was cancelled while the operation was still waiting.
    package func run<Value, Failure>(
        for key: String,
        before deadline: ContinuousClock.Instant,
        operation: () async throws(Failure) -> Value
    ) async throws(Failure) -> Value? {
        let ticket = Ticket()
        let mustWait = enqueue(ticket, for: key)
        defer { remove(ticket, for: key) }

        if mustWait {
            let isAdmitted = await withTimeout(deadline - .now) { await ticket.waitForAdmission() }
            guard isAdmitted == true else { return nil }
        }
        return try await operation()
    }

    /// Returns whether the operation must wait.
    private func enqueue(_ ticket: Ticket, for key: String) -> Bool {
        queues.withLock { queues in
            queues[key, default: []].append(ticket)
            return queues[key, default: []].count > limit
        }
    }

    private func remove(_ ticket: Ticket, for key: String) {
        queues.withLock { queues in
            guard var queue = queues.removeValue(forKey: key), let index = queue.firstIndex(where: { $0 === ticket })
            else { preconditionFailure("a ticket is removed only once") }

            let wasRunning = index < limit
            if wasRunning, let firstWaiting = queue.dropFirst(limit).first {
                firstWaiting.admit()
            }
            queue.remove(at: index)
            queues[key] = queue.isEmpty ? nil : queue
        }
    }
}
