package import Alarms
package import Basics
package import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry
package import Localization
package import Storage

/// What the server needs from the node.
///
/// The synchronous members run on the caller's thread and never wait for the node's loop. Requests therefore cannot
/// delay the lease, and are still served if the loop is stuck.
package protocol NodeAPI: Sendable {
    // MARK: Serving callers

    /// The apps and clients.
    var directory: CurrentDirectory { get }

    /// The token or ticket to serve right now, or the reason why there is none.
    func read(_ id: CredentialID) -> TokenReading

    /// The app that this token belongs to, if it is the current token or a previous one that still works.
    func owner(of token: Token) -> AppID?

    /// Requests a new token.
    ///
    /// The response arrives within `Schedule.maxRefreshWait`. If the task is cancelled or the node has stopped, this
    /// returns `noLeader` immediately.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshResponse

    /// Asks the leader to check the app's token now rather than at its next routine check.
    ///
    /// This is best effort. Checks have a quota, so the caller must limit how often it nudges.
    func nudge(_ app: AppID)

    /// Raises an alarm, and checks for a fault, because WeChat rejected this node's IP address in a gateway call.
    ///
    /// Pass nil to clear the alarm.
    func recordAddressRejection(_ failure: FetchFailure?, app: AppID)

    /// Where gateway calls and logins show whether WeChat responds.
    var callWatch: CallWatch { get }

    /// Sets or clears the `disk` fault after a test write.
    ///
    /// Call this once a second after a failed write, and for as long as `NodeState.wantsDiskCheck` is true.
    func recordDiskCheck(isWritable: Bool)

    /// Whether the node passes `/readyz`, in constant time and up to a second late.
    var isReady: Bool { get }

    /// Whether the process is shutting down.
    var isDraining: Bool { get }

    /// The root keyring, used to derive the keys for passes, sessions and messages between nodes.
    var keyring: Keyring { get }

    // MARK: Observing

    /// The current time on the clock that `state` and `snapshot` use.
    var now: Instant { get }

    var timesOfDay: TimesOfDay { get }

    /// What the node knows about itself and the cluster, without the apps.
    var state: NodeState { get }

    /// This node's current status.
    ///
    /// The entry in the store may be older.
    var me: Member { get }

    /// Everything that the node knows.
    ///
    /// Do not hold on to it: while a snapshot is alive, the next change copies the state of all apps.
    var snapshot: Snapshot { get }

    /// What is wrong in the cluster, computed in time proportional to the number of apps.
    func alarms(in snapshot: Snapshot) -> AlarmList

    /// Where a feature adds a `StatusSection` to this node's status.
    var sections: StatusSections { get }

    /// The node's metrics since it started.
    var measurements: NodeMetrics { get }

    /// Returns the newest matching entries of each history list, up to a second late.
    func history(matching query: HistoryQuery) async -> History

    /// Where the rest of the program posts its alarms.
    var alarmBoard: AlarmBoard { get }

    /// Where requests are counted as served or failed.
    var outcomes: OutcomeLedger { get }

    /// Tells the cluster whether the store has all that this node knows about when keys were used.
    func recordKeyUses(areSaved: Bool)

    // MARK: Operating

    /// Gives up the lease, and waits up to eight seconds for another node to take it.
    ///
    /// The history records the `author`. `successor` gets the first chance, if it is given.
    func stepDown(to successor: NodeName?, for author: HistoryEntry.Author) async -> StepDownOutcome

    /// Asks another node to run `stepDown(to:for:)`.
    ///
    /// - Throws: If no authenticated response arrived. The leader may still have stepped down.
    func askToStepDown(
        _ leader: Member,
        to successor: NodeName?,
        for author: HistoryEntry.Author
    ) async throws(Message) -> StepDownOutcome

    /// Tests whether this node can fetch its tokens, or returns nil if it does not lead.
    func testFetches() async -> FetchTest?

    /// Asks another node to run `testFetches`.
    func askToTestFetches(_ leader: Member) async throws(Message) -> FetchTest?

    /// Posts a test message to the webhook.
    ///
    /// A failure raises an alarm, and a success clears it. Returns nil if no webhook is configured.
    func sendTestAlarm() async -> Webhook.Delivery?

    /// Adds what an operator has done to the audit trail and the log, in the background.
    func record(_ entry: HistoryEntry)

    /// Waits for at most a second until the node has tried to save the entries from `record`.
    func waitForRecords() async

    // MARK: Members

    /// What the roster remembers of each member's callback events.
    var backlogs: [NodeName: Roster.Backlog] { get }

    /// Saves edited `backlogs` in the roster, or returns false if one of them has changed since it was read.
    func updateBacklogs(_ edited: [NodeName: Roster.Backlog]) async -> Bool

    /// Asks another node to delete a subscriber's events from its disk.
    ///
    /// - Returns: How many of them were not in Redis, or nil if the node has not confirmed it within eight seconds.
    func askToDiscardEvents(of subscriber: Subscriber.ID, at peer: Member) async -> Int?

    /// Removes an absent member for the whole cluster, and returns its last status.
    ///
    /// `isForced` allows it even if the member has unqueued events.
    func removeMember(_ name: NodeName, isForced: Bool) async throws(RemovalRejection) -> MemberStatus

    // MARK: Changing apps and clients

    /// The changes made at run time, and whether this node can accept another one.
    var registryState: Registrar.State { get }

    /// Makes a change, records it in the history, and waits up to three seconds for the other nodes to apply it.
    func make(_ request: ChangeRequest) async throws(ChangeRejection) -> ChangeReceipt

    /// Ends a console session on every node, and returns the members that have not confirmed it within three seconds.
    func end(_ session: ConsoleSession) async -> [NodeName]

    /// Waits up to two seconds for this node to apply another node's change, and returns whether it did.
    func catchUp(with header: RegistryEntry.Header, from sender: NodeName?) async -> Bool
}

extension NodeAPI {
    /// Who is up.
    package var view: ClusterView { state.view }

    /// Records a request before its response is sent, so that a crash cannot hide what the client has seen happen.
    package func recordAndWait(_ entry: HistoryEntry) async {
        record(entry)
        await waitForRecords()
    }

    package func recordLogin(of client: String, from address: IPAddress) async {
        let author = HistoryEntry.Author(client: client, address: address.description)
        await recordAndWait(HistoryEntry(.loggedIn(client: client), by: author))
    }
}
