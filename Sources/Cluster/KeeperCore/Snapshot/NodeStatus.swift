/// The cluster as one node sees it; contains no secret.
package struct NodeStatus: Equatable, Sendable {
    package var health: NodeHealth
    package var me: Member
    package var uptime: Duration
    /// All nodes by name, including those that are missing.
    package var members: [SeenMember]
    /// Every token and ticket, by id.
    package var credentials: [CredentialStatus]
    package var alarms: [ClusterAlarm]
}

/// A token or ticket without its secret.
package struct CredentialStatus: Equatable, Sendable {
    /// The worst that is true of a credential, gravest first.
    package enum Condition: Sendable {
        /// There is none that works: none at all, one that has expired, or one that counts as dead.
        case missing
        /// It works, but the last call failed.
        case failing
        /// It works, but a call may have replaced it.
        case inDoubt
        case healthy
    }

    package var id: CredentialID
    package var tokenType: TokenType
    package var condition: Condition
    /// Zero if there is no credential, or only a provisional one.
    package var version: UInt64
    /// The term in which it was fetched.
    package var epoch: Epoch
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

    package var isHealthy: Bool { condition == .healthy }
}

/// Tokens that ended although no node of this cluster replaced them.
package struct ExternalRotations: Hashable, Sendable {
    /// How many this node has seen.
    package var count: Int
    /// The time since the last one.
    package var age: Duration
}
