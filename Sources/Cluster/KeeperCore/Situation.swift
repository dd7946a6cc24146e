/// The cluster state that every credential's plan depends on.
///
/// When it changes, all credentials are replanned. A node that loses the store goes through the following stages. Each
/// stage adds to the previous ones.
///
/// | after | name | what changes |
/// |---|---|---|
/// | one failed tick | not `isStoreReachable` | It plans no writes and announces no calls. |
/// | 0.5 s | `isStoreUnavailable` | Calls that replace nothing continue (see `Duty`), and classic tokens come from peers. |
/// | 3 s | `NodeFault.redis` | It leaves its traffic to nodes that have the store. |
/// | 3 s (`ttl`) | `Tick.releasesLease` | Its ticks release the lease, in case they still arrive. |
/// | 5 s | stale (`NodeState.staleAt`) | Its responses are marked `stale`. |
/// | 210 s | `isIsolated` | It checks its classic tokens itself. |
///
/// `CredentialState.isWithheld` and `isOutOfSync` are not further stages. An isolated node sets them per token. The
/// first means that the token must not be served, and the second that callers should use other nodes.
struct Situation: Equatable {
    // The lease.

    /// This node's term, or nil if it is not the leader.
    var term: Epoch?
    var termStart = Instant.origin
    /// The node that led last.
    ///
    /// When this changes, waiting requests are forwarded to the new leader.
    var holder: Incarnation?
    /// Whether the last leader is another node and is still responding within `Schedule.responseWait`.
    var canAskLeader = false
    /// Whether the leader still serves a provisional credential, in which case a record may be outdated.
    var leaderHasProvisional = false
    /// Whether the store is unavailable and some peer responds.
    var canAskPeers = false

    // The store.

    /// When this node got its first reply from the current store.
    ///
    /// Until then, rule 4 of `CallGuard` forbids rotating calls.
    var storeChangedAt = Instant.never
    /// The longest W of any node that we have seen.
    ///
    /// Nodes can have different values during a rolling configuration change.
    var maxCallWindow: Duration
    /// Whether the last tick succeeded.
    var isStoreReachable = false
    /// Whether ticks have been failing for `Schedule.outageAfter`.
    var isStoreUnavailable = false
    /// Whether the store has been unreachable for `Schedule.isolatedAfter`.
    ///
    /// If another node replaced a token during that time, our copy may be about to stop working.
    var isIsolated = false

    var isLeader: Bool { term != nil }
}
