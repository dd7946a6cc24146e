/// What health checks and load balancers need to know about a node.
package struct NodeHealth: Equatable, Sendable {
    package enum Role: String, Sendable {
        case follower, leader
    }

    /// Why callers should not be sent to a node.
    package enum ReasonNotReady: String, Codable, Sendable, CaseIterable {
        /// It is shutting down.
        case draining
        /// Its loop has stopped.
        case stuck
        /// It has not read the store yet.
        case starting
        /// It started with empty state, and has not read the apps and clients that were changed at run time.
        case awaitingChanges = "awaiting-changes"
        /// The leader has not yet tried to fetch every token.
        case awaitingTokens = "awaiting-tokens"
        case noValidToken = "no-valid-token"
        /// It reaches neither the store nor a peer, and a classic token is dead or cannot be checked.
        case outOfSync = "out-of-sync"
        /// It has a fault, and two other nodes are better. See `FaultDetector`.
        case degraded
    }

    package var node: NodeName
    package var role: Role
    package var leader: NodeName?
    /// The current term.
    package var epoch: Epoch
    /// The time left on the leader's lease.
    package var leaseLeft: Duration?
    /// Whether the last tick succeeded.
    package var isStoreReachable: Bool
    /// The error that the store replies with.
    package var storeRejection: StoreRejection?
    /// The time since the store last confirmed the node's state, or nil if it never has.
    package var syncAge: Duration?
    /// Empty if the node is ready.
    package var reasonsNotReady: [ReasonNotReady]
    /// Empty unless the node is degraded.
    package var faults: [NodeFault]
    /// Whether the node's responses are marked `stale`.
    package var isStale: Bool
    /// The number of apps, not counting tickets.
    package var appCount: Int
    /// The number of apps with a token or ticket that is not healthy.
    package var unhealthyAppCount: Int

    /// Whether callers should be sent here.
    package var isReady: Bool { reasonsNotReady.isEmpty }

    /// Whether the node passes `/readyz?strict`.
    package var isStrictlyReady: Bool { isReady && faults.isEmpty }
}
