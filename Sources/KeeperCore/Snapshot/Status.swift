/// What health checks and load balancers need to know about a node.
package struct NodeHealth: Equatable, Sendable {
    /// What a node does in the cluster.
    package enum Role: String, Sendable { case follower, leader }

    /// Why callers should not be sent to a node.
    package enum ReasonNotReady: String, Codable, Sendable, CaseIterable {
        /// It is shutting down.
        case draining
        /// Its loop has stopped.
        case stuck
        /// It has not read the store yet.
        case starting
        /// The leader has not yet tried to fetch every token.
        case appsNotAskedYet
        case noValidToken
        /// It has lost the store, and cannot check its classic tokens, or has a dead one and reaches no peer.
        case outOfStep
    }

    /// The most entries in `ill`.
    package static let mostIll = 20

    /// The node.
    package var node: NodeName
    /// Whether it leads.
    package var role: Role
    /// The leader it knows of.
    package var leader: NodeName?
    /// The current term.
    package var epoch: Epoch
    /// What is left of the leader's lease.
    package var leaseLeft: Duration?
    /// Whether the last tick succeeded.
    package var isStoreReachable: Bool
    /// The error that the store answers with.
    package var storeRefusal: StoreRefusal?
    /// The time since the store last confirmed what the node knows; nil if it never has.
    package var syncAge: Duration?
    /// Empty if the node is ready.
    package var reasonsNotReady: [ReasonNotReady]
    /// Whether its answers say `stale`.
    package var isStale: Bool
    /// The number of apps, without their tickets.
    package var appCount: Int
    /// The first tokens and tickets that are not well.
    package var ill: [AppStatus]
    /// The number of apps with a token or ticket that is not well.
    package var illCount: Int
    /// Whether callers should be sent here.
    package var isReady: Bool { reasonsNotReady.isEmpty }
}

/// The cluster as one node sees it; contains no secret.
package struct NodeStatus: Equatable, Sendable {
    /// The node's health.
    package var health: NodeHealth
    /// The node itself.
    package var me: Member
    /// The time since it started.
    package var uptime: Duration
    /// All nodes by name, including those that are missing.
    package var members: [SeenMember]
    /// Every token and ticket by name.
    package var apps: [AppStatus]
    /// What a person should look at.
    package var alarms: [Alarm]
}

/// A token or ticket without its secret.
package struct AppStatus: Equatable, Sendable {
    /// Its name.
    package var app: AppID
    /// Where it comes from.
    package var line: CredentialLine
    /// Its version; zero if there is none.
    package var version: UInt64
    /// The term in which it was fetched.
    package var epoch: Epoch
    /// Its fingerprint.
    package var fingerprint: Fingerprint?
    /// What is left of its life; zero if it counts as dead.
    package var left: Duration?
    /// The life that WeChat gave it.
    package var life: Duration?
    /// The time since it was fetched.
    package var age: Duration?
    /// Whether it is dead, or a call may have replaced it.
    package var isInDoubt: Bool
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// The time until the next call; a follower knows it only after WeChat has refused one.
    package var nextAttempt: Duration?
    /// The rotations that this node has seen in its current period of 24 hours.
    package var rotationsToday: Int
    /// Nil unless a token died early within the last day.
    package var externalRotations: ExternalRotations?
    /// Whether it is valid, not in doubt, and the last call succeeded.
    package var isWell: Bool { left ?? .zero > .zero && !isInDoubt && lastFailure == nil }
}

/// Tokens that ended although no node of this cluster replaced them.
package struct ExternalRotations: Hashable, Sendable {
    /// How many this node has seen.
    package var count: Int
    /// The time since the last one.
    package var age: Duration
}
