import KeeperCore
import Synchronization

/// The alarms about what the core does not see: gateway calls, reloads and certificates.
final class ShellAlarms: Sendable {
    /// WeChat refused this node's address in an app's last call through the gateway.
    private struct AddressRefusal {
        let failure: FetchFailure
        /// The alarm ends then, because there may never be another call that clears it.
        let until: Instant
    }

    private struct State {
        var addressRefusals: [AppID: AddressRefusal] = [:]
        var reloadAlarm: Alarm?
        var certificateAlarms: [CertificateRole: [Alarm]] = [:]
    }

    private let state = Mutex(State())
    private let apps: ConfiguredApps
    private let clock: NodeClock

    init(apps: ConfiguredApps, clock: NodeClock) {
        self.apps = apps
        self.clock = clock
    }

    var all: [Alarm] {
        let state = state.withLock { $0 }
        let now = clock.now

        let refusals = state.addressRefusals.filter { app, refusal in now < refusal.until && apps[app] != nil }
        var alarms = refusals.sorted { $0.key < $1.key }.map { app, refusal in
            Alarm.addressRefused(CredentialID(app), refusal.failure)
        }
        if let reloadAlarm = state.reloadAlarm {
            alarms.append(reloadAlarm)
        }
        for role in CertificateRole.allCases {
            alarms += state.certificateAlarms[role, default: []]
        }
        return alarms
    }

    /// The alarms that every heartbeat carries: those about the node, and of each kind about apps only the first.
    ///
    /// Ten thousand apps may have the same alarm.
    var forHeartbeat: [Alarm] {
        var seenKinds: Set<Alarm.Kind> = []
        return all.filter { $0.credentialID == nil || seenKinds.insert($0.kind).inserted }
    }

    /// Raises an alarm for a day at most; nil clears it.
    func setAddressRefusal(_ failure: FetchFailure?, of app: AppID) {
        let refusal = failure.map { AddressRefusal(failure: $0, until: clock.now + Schedule.day) }
        state.withLock { $0.addressRefusals[app] = refusal }
    }

    /// Raises the alarm about a reload that failed; nil clears it.
    func setReloadAlarm(_ alarm: Alarm?) {
        state.withLock { $0.reloadAlarm = alarm }
    }

    func setCertificateAlarms(_ alarms: [Alarm], for role: CertificateRole) {
        state.withLock { $0.certificateAlarms[role] = alarms }
    }
}
