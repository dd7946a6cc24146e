import Basics
import CLinux
import Glibc
import Localization
import Logging
import Synchronization

/// Handles SIGTERM and SIGINT for `wxkeeper serve`, on the main thread.
///
/// `ServiceGroup` can wait for signals too, but only once it runs, only for the first one, and only while the
/// cooperative pool has a free thread. We must also end a process whose start or shutdown is stuck, so the main thread
/// does nothing else. The signals are blocked before `main` (see CLinux), so none is lost, even for PID 1.
enum StopSignals {
    private struct Shutdown {
        let requests: AsyncStream<Void>.Continuation
        let timeout: Duration
        let logger: Logger
    }

    /// Nil during startup, when there is nothing to hand over yet.
    private static let shutdown = Mutex<Shutdown?>(nil)

    /// Returns a stream that yields on the first signal, which would otherwise end the process.
    ///
    /// If the process is still running `timeout` after that signal, it exits with 1.
    static func stopRequests(timeout: Duration, logger: Logger) -> AsyncStream<Void> {
        let (requests, continuation) = AsyncStream.makeStream(of: Void.self)
        shutdown.withLock { $0 = Shutdown(requests: continuation, timeout: timeout, logger: logger) }
        return requests
    }

    /// Occupies the calling thread until the process ends.
    static func handle() -> Never {
        _ = waitForSignal(timeout: nil)
        guard let shutdown = shutdown.withLock({ $0 }) else { _exit(0) }

        Systemd.notifyStopping(within: shutdown.timeout)
        shutdown.requests.yield()

        // A clean shutdown ends the process during this wait.
        let hasSecondSignal = waitForSignal(timeout: shutdown.timeout)
        if hasSecondSignal {
            _exit(0)
        }

        // The pause lets the log's thread write the message.
        shutdown.logger.log(.shutdownStuck)
        sleep(1)
        _exit(1)
    }

    private static func waitForSignal(timeout: Duration?) -> Bool {
        clinux_wait_for_stop_signal(timeout?.milliseconds ?? -1)
    }
}
