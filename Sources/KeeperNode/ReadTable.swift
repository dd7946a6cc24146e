import FoundationEssentials
import KeeperCore
import Synchronization

/// The node's latest `Snapshot` behind one short lock: the loop writes it, and any thread may read it.
///
/// This is all that `GET /token` touches.
final class ReadTable: Sendable {
    let isSingleNode: Bool

    private let content: Mutex<Content>
    private let draining = Atomic(false)
    private let configured = Mutex<(apps: [App], indices: [AppID: Int])>(([], [:]))
    /// The apps whose last call through the gateway was refused for its address.
    private let refusals = Mutex<[AppID: (failure: FetchFailure, until: Instant)]>([:])
    private let reloadAlarm = Mutex<Alarm?>(nil)
    private let certificateAlarms = Mutex<[CertificateRole: [Alarm]]>([:])
    private let overlap: Duration
    private let clock: NodeClock

    init(_ snapshot: Snapshot, apps: [App], overlap: Duration, clock: NodeClock) {
        (isSingleNode, self.overlap, self.clock) = (snapshot.isSingleNode, overlap, clock)
        var content = Content(snapshot: snapshot)
        content.replaceAll(with: snapshot.apps)
        self.content = Mutex(content)
        configure(apps)
    }

    var node: NodeState { content.withLock { $0.snapshot.node } }
    var isDraining: Bool { draining.load(ordering: .relaxed) }
    var apps: [App] { configured.withLock { $0.apps } }

    /// A copy to work on outside the lock; drop it soon, because a write meanwhile copies all apps.
    var snapshot: Snapshot {
        var snapshot = content.withLock { $0.snapshot }
        snapshot.shellAlarms = shellAlarms
        for index in snapshot.apps.indices where snapshot.apps[index].nextAttempt == nil {
            if let time = snapshot.apps[index].leadersNextAttempt(at: clock.now) {
                snapshot.apps[index].nextAttempt = time
            }
        }
        return snapshot
    }

    var shellAlarms: [Alarm] {
        let refused = refusals.withLock { $0 }.filter { clock.now < $0.value.until && app($0.key) != nil }
        var alarms = refused.sorted { $0.key < $1.key }.map { Alarm.addressRefused($0, $1.failure) }
        if let alarm = reloadAlarm.withLock({ $0 }) { alarms.append(alarm) }
        for role in CertificateRole.allCases {
            alarms += certificateAlarms.withLock { $0[role, default: []] }
        }
        return alarms
    }

    func read(_ app: AppID) -> TokenReading {
        let now = clock.now
        return content.withLock { content in
            guard let index = content.indexByApp[app] else { return .unknownApp }
            if let reading = content.snapshot.apps[index].reading(staleAt: content.snapshot.node.staleAt, at: now) {
                return .token(reading)
            }
            return content.explainMissing(at: index, now: now)
        }
    }

    /// See `AppState.isOfAnotherAccount`.
    func hasTokenOfAnotherAccount(_ app: AppID) -> Bool {
        content.withLock { content in content.indexByApp[app].map { content.snapshot.apps[$0].isOfAnotherAccount } }
            ?? false
    }

    /// The app that a token or ticket belongs to.
    func app(_ id: AppID) -> App? { configured.withLock { all in all.indices[id.app].map { all.apps[$0] } } }

    func configure(_ apps: [App]) {
        let indices = Dictionary(uniqueKeysWithValues: zip(apps.map(\.id), apps.indices))
        configured.withLock { $0 = (apps, indices) }
    }

    /// Keeps the alarm until a call succeeds, for a day at most.
    func setRefusal(_ failure: FetchFailure?, of app: AppID) {
        refusals.withLock { $0[app] = failure.map { ($0, clock.now + Schedule.day) } }
    }

    /// Raises the alarm about a reload that failed; nil clears it.
    func setReloadAlarm(_ alarm: Alarm?) { reloadAlarm.withLock { $0 = alarm } }

    func setCertificateAlarms(_ alarms: [Alarm], for role: CertificateRole) {
        certificateAlarms.withLock { $0[role] = alarms }
    }

    /// The app that has this token, or had it less than `overlap` ago.
    func owner(of token: Fingerprint) -> AppID? {
        let state = content.withLock { content in content.indexByToken[token].map { content.snapshot.apps[$0] } }
        guard let state, let current = state.credential else { return nil }
        let end = token == current.fingerprint ? current.expiresAt : current.fetchedAt + overlap
        return clock.now < end ? state.app.id : nil
    }

    /// Applies the result of one event in one step, so that no reader sees an old token with a new confirmation.
    /// - Returns: the apps that got another credential, unless the list of apps itself has changed.
    func publish(_ actions: [Action], node: NodeState) -> [AppID] {
        content.withLock { content in
            var changed: [AppID] = []
            func update(_ index: Int, to new: AppState) {
                // Skipping what has not changed also spares the copy if somebody holds a snapshot.
                guard new != content.snapshot.apps[index] else { return }
                let old = content.replace(at: index, with: new)
                if new.credential != old.credential { changed.append(new.app.id) }
            }
            for action in actions {
                switch action {
                case .publish(let index, let new): update(index, to: new)
                case .publishAll(let apps) where apps.elementsEqual(content.snapshot.apps, by: { $0.app == $1.app }):
                    for index in apps.indices { update(index, to: apps[index]) }
                case .publishAll(let apps): content.replaceAll(with: apps)
                default: break
                }
            }
            content.snapshot.node = node
            if node.isDraining { draining.store(true, ordering: .relaxed) }
            return changed
        }
    }
}

extension FetchFailure {
    /// The time from now until `retryAt`, by this machine's wall clock.
    var retryAfter: Duration? {
        get { retryAt.map { $0 - Instant.seconds(Date.now.timeIntervalSince1970) } }
        set { retryAt = newValue.map { Instant.seconds(Date.now.timeIntervalSince1970.rounded(.down)) + $0 } }
    }
}

extension AppState {
    fileprivate func leadersNextAttempt(at now: Instant) -> Instant? {
        nextAttempt ?? lastFailure?.retryAfter.map { now + $0 }
    }
}

private struct Content {
    var snapshot: Snapshot
    var indexByApp: [AppID: Int] = [:]
    /// Keyed by fingerprint, so that previous tokens need not be kept.
    var indexByToken: [Fingerprint: Int] = [:]

    func explainMissing(at index: Int, now: Instant) -> TokenReading {
        // A ticket waits for its app's token.
        let owner = snapshot.apps[indexByApp[snapshot.apps[index].app.id.app] ?? index]
        let state = owner.reading(staleAt: now, at: now) == nil ? owner : snapshot.apps[index]
        var node = snapshot
        node.apps = []
        let obstacles: [Alarm.Kind] = [.storeUnreachable, .storeRefuses, .stateFile, .noLeader, .appsDiffer]
        let obstacle =
            state.lastFailure.map(Obstacle.fetchFailed)
            ?? node.alarms(at: now).first { obstacles.contains($0.kind) }.map(Obstacle.alarm)
        let wait = (state.leadersNextAttempt(at: now) ?? now) - now
        return .missing(obstacle, retryAfter: max(wait, .seconds(1)))
    }

    /// Returns the state that was replaced.
    mutating func replace(at index: Int, with new: AppState) -> AppState {
        let old = exchange(&snapshot.apps[index], with: new)
        for token in Self.tokens(of: old) { indexByToken[token] = nil }
        for token in Self.tokens(of: new) { indexByToken[token] = index }
        return old
    }

    mutating func replaceAll(with apps: [AppState]) {
        (snapshot.apps, indexByApp, indexByToken) = (apps, Dictionary(minimumCapacity: apps.count), [:])
        for (index, state) in apps.enumerated() {
            indexByApp[state.app.id] = index
            for token in Self.tokens(of: state) { indexByToken[token] = index }
        }
    }

    private static func tokens(of state: AppState) -> [Fingerprint] {
        guard let credential = state.credential, !credential.line.isTicket else { return [] }
        return [credential.fingerprint] + credential.earlier.prefix(1)
    }
}
