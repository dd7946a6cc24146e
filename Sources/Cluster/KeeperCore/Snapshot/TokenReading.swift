/// The result of a read.
package enum TokenReading: Equatable, Sendable {
    case token(Reading)
    /// There is no valid one: the reason, if one is known, and the time until the next call, at least a second.
    case missing(Obstacle?, retryAfter: Duration)
    case unknownApp
}

/// A credential as callers get it.
package struct Reading: Equatable, Sendable {
    package var credential: Credential
    /// The seconds that a caller may rely on it; 1 if it is dead or has been in doubt for too long.
    package var expiresIn: Int64
    /// Whether the node cannot confirm that it is the newest.
    package var isStale: Bool
}

/// What keeps a node from having a credential to serve.
package enum Obstacle: Hashable, Sendable {
    /// The last call for the credential failed.
    case fetchFailed(FetchFailure)
    /// Something is wrong with the node or the cluster, so that no call is made.
    case alarm(ClusterAlarm)
}
