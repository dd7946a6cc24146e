package import Threads

/// The one thread that owns all connections to Redis: their sockets, timers and state.
///
/// The actor runs on the event loop of the sockets, so its code may call their channel handlers directly.
@globalActor package actor RedisActor {
    package static let shared = RedisActor()
    package static let thread = TaskThread()

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: The thread and its executor last as long as the process.
        unsafe Self.thread.unownedExecutor
    }
}
