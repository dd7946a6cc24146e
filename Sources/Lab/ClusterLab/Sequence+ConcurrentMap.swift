extension Sequence where Element: Sendable {
    /// Transforms up to `limit` elements concurrently, preserving their order.
    @discardableResult
    package func concurrentMap<Value: Sendable>(
        limit: Int = .max,
        _ transform: @escaping @Sendable (Element) async throws -> Value
    ) async rethrows -> [Value] {
        try await withThrowingTaskGroup(of: IndexedValue<Value>.self) { group in
            var results: [IndexedValue<Value>] = []
            for (index, element) in enumerated() {
                // Once the group is full, wait for a task to finish before starting the next.
                if index >= limit, let result = try await group.next() {
                    results.append(result)
                }
                group.addTask { IndexedValue(index: index, value: try await transform(element)) }
            }
            for try await result in group {
                results.append(result)
            }
            return results.sorted { $0.index < $1.index }.map(\.value)
        }
    }
}

private struct IndexedValue<Value: Sendable> {
    let index: Int
    let value: Value
}
