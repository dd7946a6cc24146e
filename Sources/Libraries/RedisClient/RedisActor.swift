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
}
