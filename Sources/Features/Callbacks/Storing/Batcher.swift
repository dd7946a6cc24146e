/// Hands items to a store one batch at a time; those that arrive meanwhile share the next batch.
///
/// So a hundred pushes share one sync of the disk, and a single one is not kept waiting for others.
actor Batcher<Item: Sendable, Output: Sendable> {
    private let maxCount = 100
    private let process: @Sendable ([Item]) async -> [Output]
    /// Its callers bound this: each waits with a connection or a delivery of its own.
    private var waiting: [(item: Item, caller: CheckedContinuation<Output, Never>)] = []
    private var isProcessing = false

    /// - Parameter process: returns exactly one output for each item, within a bounded time.
    init(process: @escaping @Sendable ([Item]) async -> [Output]) {
        self.process = process
    }

    /// Cancellation is ignored.
    func submit(_ item: Item) async -> Output {
        await withCheckedContinuation { caller in
            waiting.append((item, caller))
            // A batch belongs to none of its callers, so it has a task of its own, which ends when none is left.
            if !isProcessing {
                isProcessing = true
                Task { await processAll() }
            }
        }
    }

    private func processAll() async {
        while !waiting.isEmpty {
            let batch = Array(waiting.prefix(maxCount))
            waiting.removeFirst(batch.count)
            for (entry, output) in zip(batch, await process(batch.map(\.item))) {
                entry.caller.resume(returning: output)
            }
        }
        isProcessing = false
    }
}
