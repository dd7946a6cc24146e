public import KeeperCore

/// What the server needs from the node.
///
/// The synchronous members answer from a snapshot on the caller's thread. They never wait for the node's loop, so they
/// cannot delay the lease, and they still work when the loop is stuck.
public protocol CredentialProvider: Sendable {
    /// The token or ticket to serve right now.
    func read(_ app: AppID) -> TokenReading
    /// Changes when a reading changes before its time is up, or `isDraining` does. A cache reads this first.
    var readGeneration: UInt64 { get }
    /// The app whose token this is: the current one, or the previous one while that still works.
    func owner(of token: Token) -> AppID?
    /// Whether the process is shutting down.
    var isDraining: Bool { get }
    /// Whether this node leads.
    func role() -> NodeHealth.Role
    /// The time since the node's loop last ran.
    func idleTime() -> Duration
    /// How the node is doing.
    func health() -> NodeHealth
    /// The cluster as this node sees it.
    func status() -> NodeStatus
    /// What the node has counted since it started.
    func measurements() -> Measurements

    /// Answers within `Schedule.longestWait`, or sooner if the task is cancelled.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer
    /// Gives up the lease, and waits a few seconds for another node to take it.
    func stepDown() async -> StepDownOutcome
    /// The newest `most` entries of each list; `app` limits the rotations to one app and its tickets.
    func history(of app: AppID?, most: Int) async throws(StoreError) -> History
    /// Adds an operator's order, given at that moment, to the history; returns at once.
    func note(_ order: AuditRecord, at moment: ContinuousClock.Instant)
}

/// The result of a read.
public enum TokenReading: Equatable, Sendable {
    /// A valid credential, and `Reading.until` on the system's clock.
    case token(Reading, until: ContinuousClock.Instant)
    /// The node keeps this app but has no valid token for it.
    case none
    case unknownApp
}

/// What came of asking a node to step down.
public enum StepDownOutcome: Equatable, Sendable {
    /// `gap` is how long nobody led, as the old leader saw it.
    case handedOver(to: NodeName, Epoch, gap: Duration)
    /// Nothing was done, because another node leads or none does.
    case notLeader(Member?, Epoch)
    /// Nothing was done, because no other node could take over.
    case noPeer
    /// The lease was released, but no other node has taken it yet.
    case timedOut
}
