import CLinux
package import NIOCore
import NIOPosix

/// A dedicated thread that isolates its tasks from the cooperative pool, so that neither delays the other.
///
/// The thread runs for the lifetime of the process. Blocking it delays all of its tasks, sockets and timers.
package final class TaskThread: TaskExecutor {
    /// Linux 6.12 and later schedules a thread sooner if it asks for short time slices; see `sched_setattr(2)`.
    private static let timeSliceNanoseconds: UInt64 = 100_000

    /// The thread's event loop, for sockets and for timers that do not go through the pool.
    package let loop: any EventLoop

    /// Starts the thread.
    /// - Parameter isUrgent: Whether to ask the kernel to prioritize the thread for short, latency-sensitive work.
    package init(isUrgent: Bool = true) {
        loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        if isUrgent {
            loop.execute { clinux_set_time_slice(Self.timeSliceNanoseconds) }
        }
    }

    /// The executor for an actor that lives on this thread.
    package var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: NIO's event loop is its own executor, and its thread keeps it alive until the process ends.
        unsafe loop.executor.asUnownedSerialExecutor()
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        // SAFETY: The job runs once, and the closure keeps its executor alive until then.
        loop.execute { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
