/// The facts about the cluster that every credential's plan depends on; when one changes, all of them plan again.
///
/// A node that loses the store goes through these stages, each of which adds to those before it:
///
/// | after | name | what changes |
/// |---|---|---|
/// | one failed tick | not `isStoreReachable` | It plans no writes and announces no calls. |
/// | 0.5 s | `isWithoutStore` | Calls that replace nothing go on without the store; see `Duty`. |
/// | 5 s | stale; see `NodeState.staleAt` | Its answers say `stale`. |
/// | 210 s | `isIsolated` | It checks its classic tokens itself, and asks its peers for newer ones. |
///
/// `CredentialState.isWithheld` and `isOutOfStep` are not further stages, but what an isolated node concludes about one
/// token: that it must not be served, and that callers should go to other nodes.
struct Situation: Equatable {
    // The lease.

    /// This node's term; nil unless it leads.
    var term: Epoch?
    var termStart = Instant.origin
    /// The node that led last.
    ///
    /// Waiting callers are forwarded to each new one.
    var holder: Incarnation?
    /// Whether another node led last, and has not left us without an answer for `Schedule.answerWait`.
    var canAskLeader = false
    /// Whether the leader serves something that it has not yet fetched again, so that a record may be outdated.
    var leaderHasProvisional = false

    // The store.

    /// When this node first heard from the current store.
    ///
    /// Until it has, rule 4 of `CallGuard` allows no call.
    var storeChangedAt = Instant.never
    /// The longest W of any node we have seen; they differ during a rolling change of the settings.
    var maxCallWindow: Duration
    /// Whether the last tick succeeded.
    var isStoreReachable = false
    /// Whether ticks have been failing for `Schedule.outageAfter`.
    var isWithoutStore = false
    /// Whether the node has been out of touch for so long that a replaced token may be about to die.
    var isIsolated = false

    var isLeader: Bool { term != nil }
}
