import NIOCore
import Threads

/// The one thread that owns the store's sockets, timers and state.
@globalActor actor StoreActor {
    static let shared = StoreActor()
    static let thread = TaskThread()
    static var loop: any EventLoop { thread.loop }
    private static let executor = loop.executor

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: a static executor outlives every job.
        unsafe Self.executor.asUnownedSerialExecutor()
    }
}

typealias Deadline = ContinuousClock.Instant

extension Task where Failure == Never {
    /// The task's value, or nil if the deadline comes first.
    ///
    /// The task goes on for others who wait for it.
    func value(before deadline: Deadline) async -> Success? {
        await withCheckedContinuation { continuation in
            let first = StoreActor.loop.makePromise(of: Success?.self)
            first.futureResult.whenSuccess { continuation.resume(returning: $0) }
            let timer = StoreActor.loop.scheduleTask(in: TimeAmount(deadline - .now)) { first.succeed(nil) }
            Task<Void, Never>(executorPreference: StoreActor.thread) {
                first.succeed(await self.value)
                timer.cancel()
            }
        }
    }
}
