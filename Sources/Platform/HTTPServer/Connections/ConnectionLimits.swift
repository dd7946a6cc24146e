import NIOCore

/// How many connections a node keeps, and how long it waits for them.
package struct ConnectionLimits: Sendable {
    private static let maxAcceptsPerTurn = 128

    /// The caps of all features.
    let budget: ResourceBudget
    /// The most connections at a time.
    var count: Int
    /// Longer than the 600 s of cloud load balancers, so that they never reuse a connection that we are closing.
    var idle = TimeAmount.seconds(620)
    /// For a TLS handshake, and for the head of a request from its first byte.
    var head = TimeAmount.seconds(10)
    /// For a small body or one of our own responses as a whole, and for any progress of a download or a refused upload.
    var transfer = TimeAmount.seconds(30)
    /// For any progress of an upload to WeChat.
    var upload = TimeAmount.seconds(30)

    /// How many connections the listener accepts in one turn of its event loop.
    ///
    /// With thousands of busy connections a turn is long, and at NIO's default of 4 a health check would wait in the
    /// backlog for seconds. One turn can exceed `count` by this many, which the budget allows for.
    var acceptsPerTurn: Int { max(1, min(count / 16, Self.maxAcceptsPerTurn)) }

    /// The limits at `node.public`.
    var forPublicPort: ConnectionLimits {
        var limits = self
        limits.count = budget.publicConnections
        return limits
    }

    /// The limits at `node.listen`.
    package init(_ budget: ResourceBudget = ResourceBudget()) {
        self.budget = budget
        count = budget.connections
    }
}
