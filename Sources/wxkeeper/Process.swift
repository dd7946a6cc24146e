import Basics
import CLinux
import Glibc
import Synchronization

/// The signals of `serve`, which are blocked before `main` (see CLinux) and received by the main thread.
enum Signals {
    /// SIGHUP; several that arrive during the start or during a reload count as one.
    static let reloads = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    /// Handles the next SIGTERM or SIGINT; without a handler, the process exits at once.
    static let onStop = Mutex<(@Sendable () -> Void)?>(nil)

    /// Waits for one signal and acts on it.
    static func receive() {
        if clinux_next_signal() == SIGHUP {
            reloads.continuation.yield()
        } else if let stop = onStop.withLock({ $0.take() }) {
            stop()
        } else {
            _exit(0)
        }
    }
}

/// Messages to systemd; without it, they do nothing.
enum Systemd {
    static func notify(_ state: String) { unsafe clinux_notify(state) }

    /// Pings the watchdog while `isAlive`, so that systemd restarts a node that is stuck.
    static func feedWatchdog(while isAlive: () -> Bool) async throws {
        guard let timeout = variable("WATCHDOG_USEC").flatMap({ Int($0) }), timeout > 0 else { return }
        while true {
            if isAlive() { notify("WATCHDOG=1") }
            try await Task.sleep(for: .microseconds(timeout / 3))
        }
    }
}

enum Memory {
    /// Keeps secrets out of core dumps and backtraces; false if the kernel refuses.
    static func protect() -> Bool {
        // Swift's crash handler would log memory contents, and delay `wxkeeper release` by seconds.
        for crash in [SIGQUIT, SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV] { signal(crash, SIG_DFL) }
        return clinux_forbid_dumps() == 0
    }

    /// Returns memory to the kernel soon after the start, then twice a minute; by itself, glibc keeps holes in its heap.
    static func trimPeriodically() async throws {
        try await Task.sleep(for: .seconds(5))
        while true {
            malloc_trim(0)
            try await Task.sleep(for: .seconds(30))
        }
    }
}
