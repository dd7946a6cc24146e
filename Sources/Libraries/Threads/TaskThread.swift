import CLinux
package import NIOCore
import NIOPosix

/// A thread for tasks that must neither queue behind those in the cooperative pool nor delay them.
///
/// It lasts as long as the process. Nothing on it may block.
package final class TaskThread: TaskExecutor {
    /// Linux 6.12 and later schedules a thread sooner if it asks for short time slices; see `sched_setattr(2)`.
    private static let timeSliceNanoseconds: UInt64 = 100_000

    /// The thread's event loop, for sockets and for timers that do not go through the pool.
    package let loop: any EventLoop

    /// Starts the thread.
    /// - Parameter isUrgent: whether its work is short and must not be late, so that the kernel should prefer it.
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
