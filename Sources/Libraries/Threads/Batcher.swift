import Synchronization

/// Processes items in batches (group commit).
///
/// Items that arrive while a batch is running form the next batch.
///
/// Under load, many items share one disk sync or one round trip. A single item never waits for others to join it.
/// The queue has no limit, so callers must limit how many items they have pending.
package final class Batcher<Item: Sendable, Output: Sendable>: Sendable {
    private struct Submission {
        let item: Item
        let completion: @Sendable (Output) -> Void
    }

    private struct State {
        var queue: [Submission] = []
        var isProcessing = false
    }

    private let maxBatchSize: Int
    private let thread: TaskThread?
    private let process: @Sendable ([Item]) async -> [Output]
    private let state = Mutex(State())

    /// Creates a batcher.
    ///
    /// - Parameters:
    ///   - maxBatchSize: The maximum number of items in a batch.
    ///   - thread: Where batches are processed, or nil for the cooperative pool.
    ///   - process: Receives a non-empty batch and returns one output per item. It is never cancelled, so
    ///     it needs its own timeout.
    package init(
        maxBatchSize: Int = 100,
        on thread: TaskThread? = nil,
        process: @escaping @Sendable ([Item]) async -> [Output]
    ) {
        self.maxBatchSize = maxBatchSize
        self.thread = thread
        self.process = process
    }

    /// Queues an item and waits for its output, ignoring cancellation.
    package func submit(_ item: Item) async -> Output {
        await withCheckedContinuation { continuation in
            submit(item) { continuation.resume(returning: $0) }
        }
    }

    /// Queues an item and returns immediately.
    package func submit(_ item: Item, completion: @escaping @Sendable (Output) -> Void) {
        let wasIdle = state.withLock { state in
            let wasIdle = !state.isProcessing
            state.queue.append(Submission(item: item, completion: completion))
            state.isProcessing = true
            return wasIdle
        }
        // Batches run in a separate task, so that one caller's cancellation cannot affect the others.
        if wasIdle {
            Task(executorPreference: thread) { await self.processQueue() }
        }
    }

    private func processQueue() async {
        while let batch = nextBatch() {
            let outputs = await process(batch.map(\.item))
            for (submission, output) in zip(batch, outputs) {
                submission.completion(output)
            }
        }
    }

    /// Takes a batch from the queue, or marks the batcher as idle and returns nil.
    private func nextBatch() -> [Submission]? {
        state.withLock { state in
            guard !state.queue.isEmpty else {
                state.isProcessing = false
                return nil
            }
            let batch = Array(state.queue.prefix(maxBatchSize))
            state.queue.removeFirst(batch.count)
            return batch
        }
    }
}
