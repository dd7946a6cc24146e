package import KeeperConfiguration
package import KeeperCore
package import KeeperMessages
package import KeeperRegistry
package import KeeperStore

/// What the server needs from the node.
///
/// The synchronous members run on the caller's thread and never wait for the node's loop. So no number of questions
/// can delay the lease, and they are still answered when the loop is stuck.
package protocol Provider: Sendable {
    // MARK: Serving callers

    /// The apps and clients.
    var directory: CurrentDirectory { get }

    /// The token or ticket to serve right now, or the reason why there is none.
    func read(_ id: CredentialID) -> TokenReading

    /// The app whose token this is: the current one, or the previous one while that still works.
    func owner(of token: Token) -> AppID?

    /// Asks for another token.
    ///
    /// The answer comes within `Schedule.maxRefreshWait`. It is `noLeader`, and comes at once, if the task is cancelled
    /// or the node has stopped.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer

    /// Raises an alarm because WeChat refused this node's address in a gateway call; nil clears it.
    func noteAddressRefusal(_ failure: FetchFailure?, app: AppID)

    /// Whether the process is shutting down.
    var isDraining: Bool { get }

    /// What may be shown of a token, which is the same on every node of the cluster.
    func fingerprint(of token: Token) -> Fingerprint

    /// The keyring from which those for passes, sessions and messages between nodes are derived.
    var keyring: Keyring { get }

    // MARK: Observing

    /// The time on the clock of `state` and `snapshot`.
    var now: Instant { get }

    /// What the node knows about itself and the cluster, without the apps.
    var state: NodeState { get }

    /// This node with its version, configuration and times as they are now; the store's entry may be older.
    var me: Member { get }

    /// Everything that the node knows.
    ///
    /// Release it soon: while it is held, the next change copies all apps.
    var snapshot: Snapshot { get }

    /// The hashes of the node's apps and clients; takes time in proportion to their number.
    var inventory: Inventory { get }

    /// The same as `inventory.digest`, at no cost.
    var inventoryDigest: Fingerprint { get }

    /// What the node has counted since it started.
    var measurements: Measurements { get }

    /// The newest `limit` entries of each list of the history, which may be a second old.
    ///
    /// With an app, the rotations are only those of its token and tickets.
    func history(of app: AppID?, limit: Int) async throws(StoreError) -> History

    // MARK: Operating

    /// Gives up the lease, and waits up to eight seconds for another node to take it; the history names the client.
    func stepDown(for client: String) async -> StepDownOutcome

    /// Has another node run `stepDown(for:)`.
    ///
    /// - Throws: If no authentic answer came; the leader may have stepped down all the same.
    func askToStepDown(_ leader: Member, for client: String) async throws(Message) -> StepDownOutcome

    /// Posts a test message to the webhook; nil if there is none. A failure raises an alarm, and a success clears it.
    func sendTestAlarm() async -> Webhook.Delivery?

    /// Adds to the history that a client is about to force a refresh.
    func noteForcedRefresh(of app: AppID, by client: String)

    // MARK: Changing apps and clients

    /// What has been changed at run time, and whether this node can take another change.
    var registryState: Registrar.State { get }

    /// Makes a change, records it in the history, and waits up to two seconds for the other nodes to apply it.
    func make(_ request: ChangeRequest) async throws(ChangeRefusal) -> ChangeReceipt

    /// Returns whether this node has applied another node's change, after looking for it for up to two seconds.
    func catchUp(with header: RegistryEntry.Header) async -> Bool
}
