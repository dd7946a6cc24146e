/// Lets callers that ask for the same key at about the same time share one read.
///
/// A caller joins a read that is still running, or that began less than `lifetime` ago, even if it failed.
package actor SharedReads<Key: Hashable & Sendable, Value: Sendable> {
    private struct Read {
        let task: Task<Value, Never>
        let staleAt: ContinuousClock.Instant
        var isRunning = true
    }

    private let lifetime: Duration
    private var reads: [Key: Read] = [:]

    package init(lifetime: Duration) {
        self.lifetime = lifetime
    }

    /// Returns the result of a shared read, and starts one if there is none.
    ///
    /// - Parameters:
    ///   - key: What is read.
    ///   - forceRefresh: Whether the result must include everything that was written before this call.
    ///   - load: The read. It must end by itself, because a caller that is cancelled does not cancel it for the others.
    /// - Returns: What `load` has returned, for this caller or an earlier one.
    package func value(
        for key: Key,
        forceRefresh: Bool = false,
        load: @escaping @Sendable () async -> Value
    ) async -> Value {
        removeStale()
        if let read = reads[key], !forceRefresh {
            return await read.task.value
        }

        let task = Task { await load() }
        reads[key] = Read(task: task, staleAt: .now + lifetime)
        let value = await task.value
        if reads[key]?.task == task {
            reads[key]?.isRunning = false
        }
        return value
    }

    /// Frees the results that are too old to be shared, which otherwise happens with the next request.
    package func removeStale() {
        reads = reads.filter { $0.value.isRunning || .now < $0.value.staleAt }
    }
}
