/// The cluster as one node sees it, without any secrets.
package struct NodeOverview: Equatable, Sendable {
    package var health: NodeHealth
    package var me: NodeStatus
    package var uptime: Duration
    /// Every token and ticket, sorted by id.
    package var credentials: [CredentialStatus]
}

/// A token or ticket without its secret.
package struct CredentialStatus: Equatable, Sendable {
    /// The health of a credential.
    ///
    /// If several cases apply, the most serious one is used. They are listed in that order.
    package enum Condition: Sendable {
        /// There is no working credential: it is absent, has expired or counts as dead.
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
    /// Why it was fetched.
    package var cause: FetchCause?
    /// The remaining lifetime, or zero if it counts as dead.
    package var left: Duration?
    /// The lifetime that WeChat gave it.
    package var lifetime: Duration?
    /// The time since it was fetched.
    package var age: Duration?
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// The time until the next call.
    ///
    /// A follower knows this only after WeChat has rejected a call.
    package var nextAttempt: Duration?
    /// The number of rotations that this node has seen in its current 24-hour period.
    package var rotationsToday: Int
    /// Nil unless a token died early within the last day.
    package var externalRotations: ExternalRotations?

    package var isHealthy: Bool { condition == .healthy }
}

extension CredentialStatus {
    /// A placeholder that lets an app without a token be listed with the others.
    ///
    /// Its `tokenType` has no meaning.
    package init(placeholderFor app: AppID) {
        self.init(
            id: CredentialID(app),
            tokenType: .stable,
            condition: .healthy,
            version: 0,
            epoch: 0,
            rotationsToday: 0
        )
    }
}

/// Tokens that died although no node in this cluster replaced them.
package struct ExternalRotations: Hashable, Sendable {
    /// How many this node has seen.
    package var count: Int
    /// The time since the last one.
    package var age: Duration
}
