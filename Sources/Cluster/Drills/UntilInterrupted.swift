package import UnixSignals

/// Runs `body`, canceling it on SIGINT, SIGTERM or SIGHUP.
///
/// If interrupted, waits for `body` to clean up and returns nil.
package func untilInterrupted<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value? {
    let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
    return try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            await signals.waitForFirst()
            return nil
        }

        defer { group.cancelAll() }
        guard let firstResult = try await group.next() else { return nil }
        return firstResult
    }
}

extension UnixSignalsSequence {
    /// Returns when one of the signals arrives, or when the task is canceled.
    package func waitForFirst() async {
        for await _ in self {
            return
        }
    }
}
