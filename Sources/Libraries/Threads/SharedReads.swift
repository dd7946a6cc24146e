/// Coalesces concurrent reads of the same key.
///
/// A read is reused if it is still running or started less than `lifetime` ago. Failed reads are reused too.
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
    ///   - key: The key to read.
    ///   - forceRefresh: Whether the result must include everything that was written before this call.
    ///   - load: Performs the read. It is never cancelled, so it needs its own timeout.
    /// - Returns: The result of `load`, from either this call or an earlier one.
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

    /// Evicts expired results without waiting for the next read.
    package func removeStale() {
        reads = reads.filter { $0.value.isRunning || .now < $0.value.staleAt }
    }
}
