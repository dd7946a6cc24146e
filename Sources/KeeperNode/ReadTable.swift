import KeeperCore
import Synchronization

/// The node's latest `Snapshot` behind one short lock: the loop writes it, and any thread may read it.
///
/// This is all that `GET /token` touches.
final class ReadTable: Sendable {
    let isSingleNode: Bool

    private let content: Mutex<Snapshot>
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
        content = Mutex(snapshot)
        configure(apps)
    }

    var node: NodeState { content.withLock { $0.node } }
    var isDraining: Bool { draining.load(ordering: .relaxed) }
    var apps: [App] { configured.withLock { $0.apps } }

    /// A copy to work on outside the lock; drop it soon, because a write meanwhile copies all apps.
    var snapshot: Snapshot {
        var snapshot = content.withLock { $0 }
        snapshot.shellAlarms = shellAlarms
        return snapshot
    }

    var shellAlarms: [Alarm] {
        let refused = refusals.withLock { $0 }.filter { clock.now < $0.value.until && app($0.key) != nil }
        var alarms = refused.sorted { $0.key < $1.key }.map { Alarm.addressRefused(CredentialID($0), $1.failure) }
        if let alarm = reloadAlarm.withLock({ $0 }) { alarms.append(alarm) }
        for role in CertificateRole.allCases {
            alarms += certificateAlarms.withLock { $0[role, default: []] }
        }
        return alarms
    }

    func read(_ id: CredentialID) -> TokenReading {
        let now = clock.now
        return content.withLock { $0.read(id, at: now) }
    }

    /// See `CredentialState.isOfAnotherAccount`.
    func hasTokenOfAnotherAccount(_ app: AppID) -> Bool {
        content.withLock { $0.credentials[CredentialID(app)]?.isOfAnotherAccount == true }
    }

    func app(_ id: AppID) -> App? { configured.withLock { all in all.indices[id].map { all.apps[$0] } } }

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
        let now = clock.now
        return content.withLock { $0.owner(of: token, overlap: overlap, at: now) }
    }

    /// Applies the result of one event in one step, so that no reader sees an old token with a new confirmation.
    /// - Returns: the apps that a `publish` action gave another token.
    func publish(_ actions: [Action], node: NodeState) -> [AppID] {
        content.withLock { snapshot in
            var changed: [AppID] = []
            for action in actions {
                if case .publish(let new) = action, !new.id.isTicket {
                    let old = snapshot.credentials[new.id]
                    if new.credential != old?.credential { changed.append(new.id.app) }
                }
                snapshot.apply(action)
            }
            snapshot.node = node
            if node.isDraining { draining.store(true, ordering: .relaxed) }
            return changed
        }
    }
}
