import Basics
import Dispatch
import KeeperConfiguration

/// Runs work that may block forever, such as reading from a hung disk, on its own thread.
///
/// Such work cannot be interrupted. When the caller stops waiting, the thread is abandoned and its result is dropped,
/// so it blocks neither the cooperative pool nor the shutdown.
enum BlockingWork {
    /// Runs `work` and waits for its result.
    ///
    /// - Throws: `CancellationError` if the task is cancelled.
    static func run<Value: Sendable>(_ work: @escaping @Sendable () -> Value) async throws -> Value {
        let (results, continuation) = AsyncStream.makeStream(of: Value.self)
        let job: @Sendable () -> Void = { continuation.yield(work()) }

        if !startThread(job) {
            // If the process limit is reached, borrow an existing thread.
            DispatchQueue.global().async(execute: job)
        }

        for await result in results {
            return result
        }
        throw CancellationError()
    }

    /// Like `run(_:)`, but returns nil after `timeout`.
    static func run<Value: Sendable>(
        within timeout: Duration,
        _ work: @escaping @Sendable () -> Value
    ) async throws -> Value? {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await run(work) }
            group.addTask {
                try await Task.sleep(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}
