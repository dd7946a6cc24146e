package import Basics
import Synchronization

/// Limits the events per address in a fixed time window, which starts at that address's first event.
package final class AddressLimiter: Sendable {
    private struct Window {
        let end: ContinuousClock.Instant
        var count = 0
    }

    /// The maximum number of addresses to track.
    ///
    /// When it is reached, all counts are reset. That is cheap and never causes a false rejection.
    private static let maxAddresses = 10_000

    private let limit: Int
    private let length: Duration
    private let windows = Mutex<[IPAddress: Window]>([:])

    package init(_ limit: Int, per length: Duration) {
        self.limit = limit
        self.length = length
    }

    /// Counts an event, and returns whether it is within the limit.
    package func admits(_ address: IPAddress, at now: ContinuousClock.Instant = .now) -> Bool {
        windows.withLock { windows in
            if windows.count >= Self.maxAddresses {
                windows.removeAll()
            }
            var window = Window(end: now + length)
            if let open = windows[address], now < open.end {
                window = open
            }
            window.count += 1
            windows[address] = window
            return window.count <= limit
        }
    }
}
