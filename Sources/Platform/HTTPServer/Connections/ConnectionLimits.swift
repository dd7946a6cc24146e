import NIOCore

/// The connection limit and timeouts for one port.
package struct ConnectionLimits: Sendable {
    private static let maxAcceptsPerTick = 128

    /// The resource limits for all features.
    let budget: ResourceBudget
    /// The maximum number of open connections.
    var count: Int
    /// The idle timeout.
    ///
    /// It is longer than the 600 s timeout used by cloud load balancers, so that they never reuse a connection that we
    /// are closing.
    var idle = TimeAmount.seconds(620)
    /// The timeout for a TLS handshake, and for a request head, measured from its first byte.
    var head = TimeAmount.seconds(10)
    /// The timeout for other transfers.
    ///
    /// A small body or one of our own responses must complete in this time. A download or a rejected upload only has to
    /// make progress.
    var transfer = TimeAmount.seconds(30)
    /// How long an upload to WeChat may stall.
    var upload = TimeAmount.seconds(30)

    /// How many connections the listener accepts per event loop tick.
    ///
    /// With thousands of busy connections a tick is long, and with NIO's default of 4 a health check would wait in the
    /// backlog for seconds. One tick can overshoot `count` by this many connections, which the budget allows for.
    var acceptsPerTick: Int { max(1, min(count / 16, Self.maxAcceptsPerTick)) }

    /// The limits for `node.public`.
    var forPublicPort: ConnectionLimits {
        var limits = self
        limits.count = budget.publicConnections
        return limits
    }

    /// Creates the limits for `node.listen`.
    package init(_ budget: ResourceBudget = ResourceBudget()) {
        self.budget = budget
        count = budget.connections
    }
}
