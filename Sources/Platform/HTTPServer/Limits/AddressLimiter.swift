package import Basics
import Synchronization

/// Admits a number of events per address in a window of time, which begins with that address's first event.
package final class AddressLimiter: Sendable {
    private struct Window {
        let end: ContinuousClock.Instant
        var count = 0
    }

    /// Beyond this, all counts start again; that is cheap, and refuses nobody wrongly.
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
