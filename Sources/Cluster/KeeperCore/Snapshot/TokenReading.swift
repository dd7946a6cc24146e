/// The result of a read.
package enum TokenReading: Equatable, Sendable {
    case token(Reading)
    /// There is no valid credential.
    ///
    /// The values are the reason, if known, and the time until the next call (at least 1 s).
    case missing(Unavailability?, retryAfter: Duration)
    case unknownApp
}

/// A credential as it is served to callers.
package struct Reading: Equatable, Sendable {
    package var credential: Credential
    /// How many seconds a caller can rely on it, no matter when it is renewed.
    ///
    /// This is 1 if it is dead or has been in doubt for too long.
    package var expiresIn: Int64
    /// The earliest time at which its expiry or a planned renewal can end it.
    ///
    /// Unlike `expiresIn`, this ignores whether it is in doubt or dead.
    package var earliestPlannedEnd: Instant
    /// Whether the node is unable to confirm that this is the newest credential.
    package var isStale: Bool
}

/// Why a node has no credential to serve.
package enum Unavailability: Hashable, Sendable {
    /// The last call for the credential failed.
    case fetchFailed(FetchFailure)
    /// A problem with the node or the cluster prevents any call.
    case alarm(ClusterAlarm)
}
