import NIOCore
import Synchronization

/// How many connections a node keeps, and how long it waits for them.
package struct ConnectionLimits: Sendable {
    /// The most connections; keep it below the descriptor limit.
    package var count: Int
    /// Bytes for all connections together; the gateway bounds the bodies that it streams by itself.
    var memory = 128 << 20
    /// Longer than the 600 s of cloud load balancers, so that they never reuse a connection that we are closing.
    var idle = TimeAmount.seconds(620)
    /// For a head from its first byte, and for a refused caller to stop sending.
    var head = TimeAmount.seconds(10)
    /// For a small body as a whole, and for any progress of a streamed body or a response.
    var transfer = TimeAmount.seconds(30)

    /// The default limits, with at most `count` connections.
    package init(count: Int = 16_384) { self.count = count }
}

/// Keeps all connections together within `ConnectionLimits` by closing those that will be missed least.
final class ConnectionTable: Sendable {
    enum Activity: Int { case idle, request, gatewayCall }

    /// What one connection takes.
    struct Usage: Equatable {
        /// Bytes of handlers and buffers that it has even when idle.
        var fixed: Int
        /// Bytes of requests and responses in progress, and of earlier heads that are still in memory.
        var held = 0
        var activity = Activity.idle
    }

    private struct Entry {
        let channel: any Channel
        var usage = Usage(fixed: 0)
        var hasShownKey = false
        var changedAt = NIODeadline.now()

        var bytes: Int { usage.fixed + usage.held }
        /// Lowest goes first: strangers, then by activity; among equals who holds most, then the longest unchanged.
        var rank: (Int, Int, NIODeadline) {
            (hasShownKey ? usage.activity.rawValue : -1, -(usage.held / 4096), changedAt)
        }
    }

    let limits: ConnectionLimits
    private let state = Mutex<(entries: [ObjectIdentifier: Entry], bytes: Int)>(([:], 0))

    init(_ limits: ConnectionLimits) { self.limits = limits }

    var count: Int { state.withLock { $0.entries.count } }

    func add(_ channel: any Channel) {
        let id = ObjectIdentifier(channel)
        state.withLock { $0.entries[id] = Entry(channel: channel) }
        channel.closeFuture.whenComplete { _ in
            self.state.withLock { $0.bytes -= $0.entries.removeValue(forKey: id)?.bytes ?? 0 }
        }
    }

    func noteKey(on channel: any Channel) {
        state.withLock { $0.entries[ObjectIdentifier(channel)]?.hasShownKey = true }
    }

    /// Records a connection's usage, and returns how many connections had to be closed for it.
    func update(_ channel: any Channel, to usage: Usage) -> Int {
        let evicted: [any Channel] = state.withLock { state in
            let id = ObjectIdentifier(channel)
            guard var entry = state.entries[id] else { return [] }
            state.bytes += usage.fixed + usage.held - entry.bytes
            (entry.usage, entry.changedAt) = (usage, .now())
            state.entries[id] = entry
            guard state.bytes > limits.memory || state.entries.count > limits.count else { return [] }
            // Freeing a sixteenth at a time keeps the sort rare. The caller goes last, or newcomers could never get in.
            let others = state.entries.map { (id: $0, rank: $1.rank) }.filter { $0.id != id || $0.rank.1 < 0 }
            return others.sorted { $0.rank < $1.rank }.compactMap { other in
                guard state.bytes > limits.memory / 16 * 15 || state.entries.count > limits.count * 15 / 16,
                    let entry = state.entries.removeValue(forKey: other.id)
                else { return nil }
                state.bytes -= entry.bytes
                return entry.channel
            }
        }
        for channel in evicted { channel.close(promise: nil) }
        return evicted.count
    }
}
