package import KeeperCore

/// What the server needs from the node.
///
/// The synchronous members answer from a snapshot on the caller's thread. They never wait for the node's loop, so they
/// cannot delay the lease, and they still work when the loop is stuck.
package protocol Provider: Sendable {
    /// The token or ticket to serve right now.
    func read(_ id: CredentialID) -> TokenReading
    /// The app whose token this is: the current one, or the previous one while that still works.
    func owner(of token: Token) -> AppID?
    /// Whether the process is shutting down.
    var isDraining: Bool { get }
    /// The keys for fingerprints, passes and messages between nodes.
    var secret: ClusterSecret { get }

    /// The time on the clock of `state` and `snapshot`.
    var now: Instant { get }
    /// The node without its apps.
    var state: NodeState { get }
    /// Everything the node knows; drop it soon, because a write meanwhile copies all apps.
    var snapshot: Snapshot { get }
    /// The hashes of its apps and clients; takes time in proportion to their number.
    var inventory: Inventory { get }
    /// The same as `inventory.digest`, at no cost.
    var inventoryDigest: Fingerprint { get }
    /// What the node has counted since it started.
    var measurements: Measurements { get }

    /// Answers within `Schedule.maxRefreshWait`, or sooner if the task is cancelled.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer
    /// Gives up the lease, and waits up to eight seconds for another node to take it.
    func stepDown() async -> StepDownOutcome
    /// The newest `most` entries of each list; `app` limits the rotations to one app and its tickets.
    func history(of app: AppID?, most: Int) async throws(StoreError) -> History
    /// Adds an operator's order to the history before it is carried out: a refresh of `app`, or a step-down if nil.
    func noteOrder(by client: String, app: AppID?)
    /// Raises an alarm because WeChat refused this node's address in a gateway call; nil after a call that it accepted.
    func noteAddressRefusal(_ failure: FetchFailure?, app: AppID)
}

/// Who led and what became of tokens, newest first.
package typealias History = (terms: [HistoryEntry], rotations: [HistoryEntry])

/// One event as the store keeps it; readers put it into their own language.
package struct HistoryEntry: Codable, Equatable, Sendable {
    package enum Kind: String, Codable, Sendable {
        case takeover, rotation, repair, order
        case stepDown = "step-down"
    }

    package enum Outcome: String, Codable, Sendable { case begun, done, failed }

    /// Milliseconds since 1970 on the store's clock.
    package var atMs: Int64 = 0
    /// The node that recorded it.
    package var node = ""
    package var event: HistoryEvent
    /// The client that gave the order.
    package var client: String?
    package var epoch: Epoch?
    /// Nil if the event is about the lease.
    package var app: CredentialID?
    package var fingerprint: Fingerprint?
    /// WeChat's code, if it gave one.
    package var errcode: Int?
    package var tookMs: Int64?

    package init(_ event: HistoryEvent) { self.event = event }

    package var what: Kind {
        switch event {
        case .tookLease: .takeover
        case .resigned, .lostLease: .stepDown
        case .fetched, .fetchFailed, .storedLate: .rotation
        case .diedEarly: .repair
        case .forcedRefresh, .requestedStepDown: .order
        }
    }

    package var outcome: Outcome {
        switch event {
        case .diedEarly, .forcedRefresh, .requestedStepDown: .begun
        case .tookLease, .resigned, .lostLease, .fetched: .done
        case .fetchFailed, .storedLate: .failed
        }
    }
}
