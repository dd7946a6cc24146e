/// Divides a node's file descriptors, connections and memory among its features, so that none can starve another.
///
/// A reserve for the lease and for renewals is set aside first. The features get their full caps if enough descriptors
/// remain, which requires a limit of about 7,800. Otherwise all caps shrink proportionally.
///
/// Every connection and request has a bounded size, and the full caps are chosen to fit in 512 MB.
package struct ResourceBudget: Sendable {
    /// How many requests of one kind may be in progress.
    package struct Cap: Sendable {
        package let total: Int
        /// The limit for one client, address or app.
        package let perHolder: Int

        fileprivate func scaled(by factor: Double) -> Cap {
            Cap(total: total.scaled(by: factor), perHolder: perHolder.scaled(by: factor))
        }
    }

    /// The caps that apply when there are enough descriptors.
    private enum Full {
        static let connections = 3072
        /// TLS doubles the memory that a connection can hold.
        static let tlsConnections = 1536
        static let calls = Cap(total: 400, perHolder: 256)
        static let keylessCalls = Cap(total: 80, perHolder: 32)
        static let deliveries = 512
        static let forwards = 384
        static let longPolls = Cap(total: 256, perHolder: 64)
        static let pinnedPushes = Cap(total: 256, perHolder: 192)
        static let renders = Cap(total: 64, perHolder: 16)
        static let changes = Cap(total: 128, perHolder: 64)
        static let operations = Cap(total: 56, perHolder: 48)
    }

    /// The descriptors that are set aside before any feature gets one.
    private enum Reserve {
        /// Standard streams, listeners, the wake-up descriptors of our own threads, SQLite and the state files.
        static let process = 64
        /// All connections to Redis, its Sentinels or its cluster, and the resolver's sockets for them.
        static let redis = 32
        /// The core works on 64 credentials at a time (`Schedule.maxConcurrentSteps`), each with one request to WeChat
        /// or to the leader.
        ///
        /// As many keep-alive connections to WeChat may be idle meanwhile.
        static let renewals = 64 * descriptorsPerRequest + 64
        /// Requests to the webhook, and requests to nodes that do not ask for a token.
        static let peersAndWebhook = 20 * descriptorsPerRequest
        static let perEventLoop = 3
    }

    /// libcurl may try an IPv6 and an IPv4 address at once.
    ///
    /// Idle keep-alive connections need no extra descriptors, because a `CurlClient` closes one when it needs room.
    private static let descriptorsPerRequest = 2
    /// A listener accepts connections in batches, so it can overshoot its cap until the evicted ones have closed.
    private static let descriptorsPerConnection = 1.125
    private static let publicShare = 0.25

    /// Whether the caps were lowered to fit the descriptor limit.
    package let isReduced: Bool

    // MARK: Caps derived from descriptors

    /// Connections to `node.listen`.
    package let connections: Int
    /// Connections to `node.public`.
    package let publicConnections: Int
    /// Gateway calls, per client and server.
    ///
    /// Each needs a request to WeChat, a spool file and about 1 MB.
    package let calls: Cap
    /// Gateway calls without a key, per address and server.
    package let keylessCalls: Cap
    /// Open requests to subscribers, including those that ask for a reply.
    package let deliveries: Int
    /// Open reports, forced refreshes and lookups that this node has sent to others.
    ///
    /// Further requests wait in a queue.
    package let forwards: Int

    // MARK: Caps on pinned connections
    //
    // These requests and gateway calls protect their connection from eviction. Together they can pin at most five
    // sixths of a port's connections, so there is always room for a read or a health check.

    /// Requests to `/events`, per client.
    ///
    /// Each response can be a few megabytes.
    package let longPolls: Cap
    /// Pushes that pin their connection, per app.
    ///
    /// Further pushes are still handled, but their connections can be evicted.
    package let pinnedPushes: Cap
    /// Requests for the status, the metrics and similar documents, per client.
    ///
    /// Each response can be megabytes.
    package let renders: Cap
    /// Changes through the admin API, per client.
    package let changes: Cap
    /// Requests to `/operate`, per client.
    package let operations: Cap

    // MARK: Caps on memory
    //
    // Unlike the caps on connections, these also count requests whose connection has closed.

    /// Verified pushes that are being stored or replied to, per app.
    package let pushes = Cap(total: 768, perHolder: 512)
    /// Pushes whose body exceeds the memory that every connection is allowed, per address.
    package let largePushes = Cap(total: 64, perHolder: 8)
    /// Pushes that are waiting for a slot, per address.
    ///
    /// Verified and unverified pushes are counted separately.
    package let waitingPushes = Cap(total: 256, perHolder: 128)
    /// Requests to `/events/ack`, per client.
    ///
    /// Until they are stored, the parsed ids use many times more memory than the request body.
    package let acknowledgements = Cap(total: 128, perHolder: 64)

    /// Computes the caps, each of which is at least 1.
    ///
    /// - Parameters:
    ///   - descriptors: The process's limit on open files. Below 1,024, the reserve may be too small.
    ///   - eventLoops: The number of threads that serve `node.listen`.
    ///   - usesTLS: Whether `node.listen` uses TLS.
    ///   - hasPublicPort: Whether the node also listens on `node.public`.
    package init(descriptors: Int = 65_536, eventLoops: Int = 1, usesTLS: Bool = false, hasPublicPort: Bool = false) {
        let fixedReserve = Reserve.process + Reserve.redis + Reserve.renewals + Reserve.peersAndWebhook
        let reserve = min(fixedReserve + eventLoops * Reserve.perEventLoop, descriptors / 2)

        let fullConnections = usesTLS ? Full.tlsConnections : Full.connections
        let portsShare = hasPublicPort ? 1 + Self.publicShare : 1
        let forConnections = Double(fullConnections) * portsShare * Self.descriptorsPerConnection
        let requestCount = Full.calls.total + Full.keylessCalls.total + Full.deliveries + Full.forwards
        let forRequests = requestCount * Self.descriptorsPerRequest
        let forSpoolFiles = Full.calls.total
        let needed = forConnections + Double(forRequests + forSpoolFiles)

        let factor = min(1, Double(descriptors - reserve) / needed)
        isReduced = factor < 1
        connections = fullConnections.scaled(by: factor)
        publicConnections = connections.scaled(by: Self.publicShare)
        calls = Full.calls.scaled(by: factor)
        keylessCalls = Full.keylessCalls.scaled(by: factor)
        deliveries = Full.deliveries.scaled(by: factor)
        forwards = Full.forwards.scaled(by: factor)

        // The full pinning caps are sized for the TLS connection cap, which is the smaller of the two.
        let pinningFactor = min(1, Double(connections) / Double(Full.tlsConnections))
        longPolls = Full.longPolls.scaled(by: pinningFactor)
        pinnedPushes = Full.pinnedPushes.scaled(by: pinningFactor)
        renders = Full.renders.scaled(by: pinningFactor)
        changes = Full.changes.scaled(by: pinningFactor)
        operations = Full.operations.scaled(by: pinningFactor)
    }

    /// Returns how many of a port's connections may hold an unusually large request head.
    ///
    /// Once parsed, the largest head takes about 80 KB, which is more than everything else in a connection.
    package static func largeHeads(among connections: Int) -> Int {
        connections.scaled(by: 0.25)
    }
}

extension Int {
    fileprivate func scaled(by factor: Double) -> Int {
        Swift.max(1, Int(Double(self) * factor))
    }
}
