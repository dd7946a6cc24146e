import NIOCore

/// How many connections a node keeps, and how long it waits for them.
package struct ConnectionLimits: Sendable {
    /// Descriptors that callers must leave to Redis, WeChat and the gateway.
    private static let reservedDescriptors = 1200
    private static let maxAcceptsPerTurn = 128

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
    /// backlog for seconds. One turn can exceed `count` by this many, which the reserved descriptors must cover.
    var acceptsPerTurn: Int { max(1, min(count / 16, Self.maxAcceptsPerTurn)) }

    /// The limits at `node.public`, which gets a quarter as many connections as `node.listen`.
    var forPublicPort: ConnectionLimits {
        var limits = self
        limits.count = max(1, count / 4)
        return limits
    }

    /// The limits of a process that may open `descriptors` files.
    ///
    /// A connection's buffers, head and body are each bounded, so this count also bounds the memory of them all.
    /// TLS doubles what one connection can hold.
    package init(usesTLS: Bool = false, hasPublicPort: Bool = false, descriptors: Int = 65_536) {
        let allowedByMemory = usesTLS ? 1536 : 3072
        let forConnections = descriptors - min(descriptors / 2, Self.reservedDescriptors)
        let allowedByDescriptors = hasPublicPort ? forConnections * 4 / 5 : forConnections
        count = min(allowedByMemory, allowedByDescriptors)
    }
}
