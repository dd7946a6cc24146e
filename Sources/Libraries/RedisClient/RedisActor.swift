package import Threads

/// The global actor that owns all Redis connections, including their sockets, timers and state.
///
/// The actor runs on the sockets' event loop, so it can call channel handlers directly.
@globalActor package actor RedisActor {
    package static let shared = RedisActor()
    package static let thread = TaskThread()

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: The thread and its executor last as long as the process.
        unsafe Self.thread.unownedExecutor
    }

    /// Starts an unstructured task that stays on the actor's thread.
    ///
    /// A plain `Task` would run NIO's async functions on the cooperative pool, where busy routes could delay it.
    static func startTask(_ body: @escaping @RedisActor () async -> Void) {
        Task(executorPreference: thread) { await body() }
    }
}
