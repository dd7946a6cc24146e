/// The cluster state that every credential's plan depends on.
///
/// When it changes, all credentials are replanned. A node that loses the store goes through the following stages. Each
/// stage adds to the previous ones.
///
/// | after | name | what changes |
/// |---|---|---|
/// | one failed tick | not `isStoreReachable` | It plans no writes and announces no calls. |
/// | 0.5 s | `isStoreUnavailable` | Calls that replace nothing continue without the store. See `Duty`. |
/// | 5 s | stale (`NodeState.staleAt`) | Its responses are marked `stale`. |
/// | 210 s | `isIsolated` | It checks its classic tokens itself, and asks its peers for newer ones. |
///
/// `CredentialState.isWithheld` and `isOutOfSync` are not further stages. They are an isolated node's conclusions about
/// one token: that it must not be served, and that callers should go to other nodes.
struct Situation: Equatable {
    // The lease.

    /// This node's term, or nil if it is not the leader.
    var term: Epoch?
    var termStart = Instant.origin
    /// The node that led last.
    ///
    /// When this changes, waiting requests are forwarded to the new leader.
    var holder: Incarnation?
    /// Whether another node led last and has not left a request unanswered for `Schedule.responseWait`.
    var canAskLeader = false
    /// Whether the leader still serves a provisional credential, so that a record may be outdated.
    var leaderHasProvisional = false

    // The store.

    /// When this node got its first reply from the current store.
    ///
    /// Before that, rule 4 of `CallGuard` allows no rotating call.
    var storeChangedAt = Instant.never
    /// The longest W of any node that we have seen.
    ///
    /// Nodes can differ during a rolling change of the settings.
    var maxCallWindow: Duration
    /// Whether the last tick succeeded.
    var isStoreReachable = false
    /// Whether ticks have been failing for `Schedule.outageAfter`.
    var isStoreUnavailable = false
    /// Whether the store has been unreachable for so long that a token replaced in the meantime may be about to die.
    var isIsolated = false

    var isLeader: Bool { term != nil }
}
