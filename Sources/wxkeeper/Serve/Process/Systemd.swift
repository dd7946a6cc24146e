import Basics
import CLinux

/// Sends sd_notify(3) messages when running under systemd.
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

    /// Tells systemd that the node is stopping, and extends `TimeoutStopSec` to `timeout` if necessary.
    static func notifyStopping(within timeout: Duration) {
        notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=\(timeout.milliseconds * 1000)")
    }

    private static func notify(_ state: String) {
        // SAFETY: The string is null-terminated, and the function does not retain it.
        unsafe clinux_notify(state)
    }
}
