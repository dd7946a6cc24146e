import CLinux
package import NIOCore
package import NIOPosix

/// A thread for tasks that must not queue behind HTTP requests in the cooperative pool.
///
/// It lasts as long as the process. Nothing on it may block.
package final class TaskThread: TaskExecutor {
    /// Its event loop, for timers that do not go through the pool.
    package let loop: any EventLoop = MultiThreadedEventLoopGroup.prompt().next()

    /// Starts the thread.
    package init() {}

    /// Runs a job after those before it.
    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        // SAFETY: the job runs once, and the closure keeps its executor alive until then.
        loop.execute { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}

extension MultiThreadedEventLoopGroup {
    /// One thread for short work that must not be late.
    ///
    /// It asks for time slices of 0.1 ms, which Linux 6.12 and later schedules sooner; see `sched_setattr(2)`.
    package static func prompt() -> MultiThreadedEventLoopGroup {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        group.next().execute { clinux_set_time_slice(100_000) }
        return group
    }
}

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
