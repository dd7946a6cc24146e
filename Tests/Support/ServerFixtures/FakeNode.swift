import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperRegistry
import Localization
import NIOCore
import NIOPosix
import Storage
import Synchronization
import TestSupport

@testable import KeeperCore
@testable import KeeperNode
@testable import WeChatAPI

/// A fake leader with a manual clock.
///
/// Each credential starts out as `token-ID` and expires in an hour.
final class FakeNode: NodeView, TokenSource, Diagnostics, Operations, Auditor, DirectoryEditor, CallbackHost {
    struct State {
        var snapshot: Snapshot
        var now = Instant.seconds(100)
        /// A stubbed response for `refresh`.
        ///
        /// If nil, forcing a refresh or reporting the current token appends `-new` to the token.
        var refreshResponse: RefreshResponse?
        /// While this is true, `refresh` does not return.
        var isHoldingRefreshes = false
        var refreshRequests: [RefreshRequest] = []
        var nudgeCount = 0
        var stepDownOutcome = StepDownOutcome.noPeer
        /// The leader's response to a forwarded step-down, or nil to simulate a timeout.
        var forwardedOutcome: StepDownOutcome?
        var history = History()
        var recorded: [HistoryEntry] = []
        var roster = Roster()
        var addressRejections: [AppID: FetchFailure] = [:]
        /// The event loop that last read `state`, or nil if it was read from another thread.
        var lastReadEventLoop: (any EventLoop)?
    }

    let keyring = Keyring(Secret("a cluster secret for tests"))
    let directory: CurrentDirectory
    let measurements = NodeMetrics()
    let sections: StatusSections
    private let current: Mutex<State>

    init(_ configuration: Configuration, sections: StatusSections = StatusSections()) {
        self.sections = sections
        directory = CurrentDirectory(Directory(configuration), tenures: { Tenures() })

        let me = NodeStatus(name: NodeName("a"), incarnation: 1, address: "http://10.0.0.11:2130")
        var node = NodeState(me: me)
        node.holder = me
        node.epoch = 7
        node.leaseEnd = .seconds(103)
        node.isStoreReachable = true
        node.confirmedAt = .seconds(100)
        node.lastEventAt = .seconds(100)

        let specs = configuration.apps.compactMap(\.spec).flatMap { $0.credentials(fingerprint: \.fingerprint) }
        let snapshot = Snapshot(node: node, credentials: specs.map { CredentialState(spec: $0) })
        current = Mutex(State(snapshot: snapshot))
        for spec in specs {
            setToken("token-\(spec.id)", of: spec.id.description)
        }
    }

    // MARK: Test controls

    var refreshRequests: [RefreshRequest] { with { $0.refreshRequests } }
    var nudgeCount: Int { with { $0.nudgeCount } }
    var addressRejections: [AppID: FetchFailure] { with { $0.addressRejections } }

    /// Replaces the clients and the apps, but not their tokens.
    func reload(_ configuration: Configuration) {
        directory.replace(with: Directory(configuration))
    }

    /// Reads or changes the state.
    @discardableResult
    func with<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
        current.withLock { body(&$0) }
    }

    /// - Parameter id: An appid, or `APPID#TYPE` for a ticket.
    func changeCredential(_ id: String, _ change: (inout CredentialState) -> Void) {
        with { state in
            guard var credential = state.snapshot.credentials[CredentialID(parsing: id)] else { return }
            change(&credential)
            state.snapshot.upsert(credential)
        }
    }

    func setToken(_ token: String, of id: String) {
        changeCredential(id) { state in
            state.credential = Credential(
                version: 1,
                epoch: 7,
                token: Token(token),
                fingerprint: Token(token).fingerprint,
                earlier: [],
                lifetime: .seconds(7200),
                fetchedAt: .origin,
                expiresAt: .seconds(3700),
                tokenType: state.spec.tokenType,
                account: state.spec.account,
                cause: .due
            )
        }
    }

    /// Replaces the configured apps with `count` apps that have no token.
    func replaceApps(count: Int) {
        let credentials = (0..<count).map { number in
            let id = CredentialID(AppID("app\(number)"))
            return CredentialState(spec: CredentialSpec(id: id, tokenType: .stable))
        }
        with { $0.snapshot = Snapshot(node: $0.snapshot.node, credentials: credentials) }
    }

    /// Makes all subsequent reports return the app's current token with this verdict.
    func stubGrant(for id: String, isRefreshed: Bool = false, isStillValid: Bool = false) {
        with { state in
            guard let credential = state.snapshot.credentials[CredentialID(parsing: id)]?.credential else { return }
            state.refreshResponse = .token(
                .init(credential: credential, time: .origin, isRefreshed: isRefreshed, isStillValid: isStillValid)
            )
        }
    }

    func holdRefreshes() {
        with { $0.isHoldingRefreshes = true }
    }

    func releaseRefreshes() {
        with { $0.isHoldingRefreshes = false }
    }

    func waitForRefreshRequest() async throws {
        try await eventually("a refresh is requested") { !refreshRequests.isEmpty }
    }

    // MARK: The node's parts

    var parts: NodeParts {
        NodeParts(
            view: self,
            tokens: self,
            diagnostics: self,
            operations: self,
            auditor: self,
            editor: self,
            callbackHost: self,
            keyring: keyring,
            sections: sections,
            alarmBoard: alarmBoard,
            outcomes: outcomes,
            callWatch: CallWatch { failure, app in self.with { $0.addressRejections[app] = failure } },
            processDetails: ProcessDetails(version: "1.2.3", lastFetch: LastFetch())
        )
    }

    var now: Instant { with { $0.now } }
    var snapshot: Snapshot { with { $0.snapshot } }
    var state: NodeState {
        with { state in
            state.lastReadEventLoop = MultiThreadedEventLoopGroup.currentEventLoop
            return state.snapshot.node
        }
    }
    var me: NodeStatus { state.me }
    var isDraining: Bool { snapshot.node.isDraining }
    var isReady: Bool { !isDraining }
    var timesOfDay: TimesOfDay { TimesOfDay(own: .now) }

    var registryState: Registrar.State { Registrar.State(registry: Registry(file: directory.value.configuration)) }

    /// Always throws, because registry changes are tested against real nodes.
    func make(_ request: ChangeRequest) throws(ChangeRejection) -> ChangeReceipt {
        throw .definedInFile
    }

    func end(_ session: ConsoleSession) -> [NodeName] { [] }
    func catchUp(with header: RegistryEntry.Header, from sender: NodeName) -> Bool { false }

    func read(_ id: CredentialID) -> TokenReading {
        guard let credential = snapshot.credentials[id] else { return .unknownApp }
        if let reading = credential.reading(staleAt: state.staleAt, at: now) { return .token(reading) }
        let wait = credential.nextAttempt.map { $0 - now } ?? .seconds(1)
        return .missing(credential.lastFailure.map(Unavailability.fetchFailed), retryAfter: wait)
    }

    func owner(of token: Token) -> AppID? {
        let tokens = snapshot.credentials.values.filter { !$0.id.isTicket }
        return tokens.first { $0.credential?.token == token }?.id.app
    }

    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshResponse {
        with { $0.refreshRequests.append(request) }
        try? await eventually("the test releases the refresh") { with { !$0.isHoldingRefreshes } }
        if let response = with({ $0.refreshResponse }) { return response }

        let id = request.credentialID
        guard case .token(let old) = read(id) else { return .unknownApp }
        let current = old.credential.fingerprint
        let isRefreshed = [.forced, .report(current), .suspicion(current)].contains(request.reason)
        if isRefreshed {
            setToken(old.credential.token.secret + "-new", of: id.description)
        }
        guard case .token(let new) = read(id) else { return .unknownApp }
        return .token(.init(credential: new.credential, time: now, isRefreshed: isRefreshed, isStillValid: false))
    }

    func nudge(_ app: AppID) {
        with { $0.nudgeCount += 1 }
    }

    func stepDown(to successor: NodeName?, for author: HistoryEntry.Author) async -> StepDownOutcome {
        with { $0.stepDownOutcome }
    }

    func testFetches() -> FetchTest? { nil }
    func askToTestFetches(_ leader: NodeStatus) -> FetchTest? { nil }

    func askToStepDown(
        _ leader: NodeStatus,
        to successor: NodeName?,
        for author: HistoryEntry.Author
    ) async throws(Message) -> StepDownOutcome {
        guard let outcome = with({ $0.forwardedOutcome }) else {
            throw .forwardFailed(to: leader, because: PeerFailure("timed out"))
        }
        return outcome
    }

    var backlogs: [NodeName: Roster.Backlog] { with { $0.roster.memberBacklogs } }

    func updateBacklogs(_ edited: [NodeName: Roster.Backlog]) async -> Bool { with { $0.roster.update(edited) } }

    func askToDiscardEvents(of subscriber: Subscriber.ID, at peer: NodeStatus) async -> Int? { nil }

    func removeMember(_ name: NodeName, isForced: Bool) throws(RemovalRejection) -> ClusterMember {
        throw .unknown
    }

    func recordDiskCheck(isWritable: Bool) {}

    let alarmBoard = AlarmBoard(node: NodeName("a"))
    let outcomes = OutcomeLedger()

    func alarms(in snapshot: Snapshot) -> AlarmList {
        AlarmList(snapshot.describedAlarms(at: now), on: snapshot.node.me.name)
    }

    func sendTestAlarm() async -> Webhook.Delivery? { nil }

    func history(matching query: HistoryQuery) async -> History {
        with { $0.history }
    }

    func record(_ entry: HistoryEntry) {
        with { $0.recorded.append(entry) }
    }

    func waitForRecords() async {}
}
