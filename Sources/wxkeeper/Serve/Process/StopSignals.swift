import Basics
import CLinux
import Glibc
import Localization
import Logging
import Synchronization

/// Handles SIGTERM and SIGINT for `wxkeeper serve`, on the main thread.
///
/// `ServiceGroup`'s signal handling is not enough: it is inactive during startup, ignores a second signal, and needs a
/// free thread in the cooperative pool. Dedicating the main thread to signals lets us exit even if startup or shutdown
/// hangs. The signals are blocked before `main` (see CLinux), so none are lost, even when running as PID 1.
enum StopSignals {
    private struct Shutdown {
        let requests: AsyncStream<Void>.Continuation
        let timeout: Duration
        let logger: Logger
    }

    /// Nil during startup, when there is nothing to hand over yet.
    private static let shutdown = Mutex<Shutdown?>(nil)

    /// Returns a stream that yields when the first signal arrives.
    ///
    /// Until this is called, a signal exits the process immediately. Afterwards, the process has `timeout` to shut down
    /// before it exits with status 1.
    static func stopRequests(timeout: Duration, logger: Logger) -> AsyncStream<Void> {
        let (requests, continuation) = AsyncStream.makeStream(of: Void.self)
        shutdown.withLock { $0 = Shutdown(requests: continuation, timeout: timeout, logger: logger) }
        return requests
    }

    /// Handles signals on the calling thread until the process exits.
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

        // Sleep briefly so that the logging thread can write the message.
        shutdown.logger.log(.shutdownStuck)
        sleep(1)
        _exit(1)
    }

    private static func waitForSignal(timeout: Duration?) -> Bool {
        clinux_wait_for_stop_signal(timeout?.milliseconds ?? -1)
    }
}
