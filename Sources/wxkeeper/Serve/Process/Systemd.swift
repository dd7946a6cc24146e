import Basics
import CLinux

/// Sends sd_notify(3) messages to systemd, or does nothing without systemd.
enum Systemd {
    /// The unit's `WatchdogSec`, or nil if it has none.
    static var watchdogTimeout: Duration? {
        guard let text = ProcessEnvironment.value(of: "WATCHDOG_USEC") else { return nil }
        guard let microseconds = Int(text), microseconds > 0 else { return nil }
        return .microseconds(microseconds)
    }

    static func notifyReady() { notify("READY=1") }
    static func notifyReloading() { notify("RELOADING=1") }
    static func pingWatchdog() { notify("WATCHDOG=1") }

    /// Also asks systemd to wait that long, even if the unit's `TimeoutStopSec` is shorter.
    static func notifyStopping(within timeout: Duration) {
        notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=\(timeout.milliseconds * 1000)")
    }

    private static func notify(_ state: String) {
        // SAFETY: The function reads the terminated string, and keeps no pointer.
        unsafe clinux_notify(state)
    }
}
