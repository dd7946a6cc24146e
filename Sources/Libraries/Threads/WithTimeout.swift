/// Returns the result of `body`, or cancels it and returns nil if it takes longer than `timeout`.
@discardableResult
package func withTimeout<Value: Sendable>(
    _ timeout: Duration,
    _ body: @escaping @Sendable () async -> Value?
) async -> Value? {
    await withTaskGroup(of: Value?.self) { group in
        group.addTask { await body() }
        group.addTask {
            try? await Task.sleep(for: timeout)
            return nil
        }

        defer { group.cancelAll() }
        guard let firstResult = await group.next() else { return nil }
        return firstResult
    }
}
