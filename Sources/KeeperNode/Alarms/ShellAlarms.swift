import KeeperConfiguration
import KeeperCore
import Synchronization

/// The alarms about what the core does not see: gateway calls, callbacks, reloads, certificates and the webhook.
final class ShellAlarms: Sendable {
    /// WeChat refused this node's address in an app's last call through the gateway.
    private struct AddressRefusal {
        let app: AppID
        let failure: FetchFailure
        /// The alarm ends then, because there may never be another call that clears it.
        let until: Instant

        var alarm: Alarm { .addressRefused(CredentialID(app), failure) }
    }

    private struct State {
        var addressRefusals: [AppID: AddressRefusal] = [:]
        var reloadAlarm: Alarm?
        var webhookAlarm: Alarm?
        var registryAlarms: [Alarm] = []
        var certificateAlarms: [CertificateRole: [Alarm]] = [:]
        var sharedTraffic: [Alarm] = []
        var ownTraffic: [Alarm] = []
        var sharedCallbacks: [Alarm] = []
        var ownCallbacks: [Alarm] = []
    }

    private let state = Mutex(State())
    private let directory: CurrentDirectory
    private let clock: NodeClock

    init(directory: CurrentDirectory, clock: NodeClock) {
        self.directory = directory
        self.clock = clock
    }

    var all: [Alarm] {
        let refusals = currentRefusals.sorted { $0.app < $1.app }
        return refusals.map(\.alarm) + nodeAlarms
            + withoutRemovedApps(state.withLock { $0.ownTraffic + $0.ownCallbacks })
    }

    /// The alarms about calls and callbacks that every node knows of; only the leader sends them, so `all` lacks them.
    var shared: [Alarm] { withoutRemovedApps(state.withLock { $0.sharedTraffic + $0.sharedCallbacks }) }

    /// The alarms that every heartbeat carries: those about the node, and only the first about an app.
    ///
    /// Ten thousand apps may have one.
    var forHeartbeat: [Alarm] {
        let unrecorded = state.withLock { $0.ownTraffic }.filter { $0.kind == .callsUnrecorded }
        let others = nodeAlarms + unrecorded + state.withLock { $0.ownCallbacks }.prefix(1)
        guard let first = currentRefusals.min(by: { $0.app < $1.app }) else { return others }
        return [first.alarm] + others
    }

    /// Raises an alarm for a day at most; nil clears it.
    func setAddressRefusal(_ failure: FetchFailure?, of app: AppID) {
        let refusal = failure.map { AddressRefusal(app: app, failure: $0, until: clock.now + Schedule.day) }
        state.withLock { $0.addressRefusals[app] = refusal }
    }

    /// Raises the alarm about a reload that failed; nil clears it.
    func setReloadAlarm(_ alarm: Alarm?) {
        state.withLock { $0.reloadAlarm = alarm }
    }

    /// Raises the alarm about a webhook that fails, or clears it with nil; returns the previous one.
    @discardableResult
    func replaceWebhookAlarm(with alarm: Alarm?) -> Alarm? {
        state.withLock { state in
            let previous = state.webhookAlarm
            state.webhookAlarm = alarm
            return previous
        }
    }

    func setRegistryAlarms(_ alarms: [Alarm]) {
        state.withLock { $0.registryAlarms = alarms }
    }

    func setCertificateAlarms(_ alarms: [Alarm], for role: CertificateRole) {
        state.withLock { $0.certificateAlarms[role] = alarms }
    }

    func setTrafficAlarms(shared: [Alarm], own: [Alarm]) {
        state.withLock { state in
            state.sharedTraffic = shared
            state.ownTraffic = own
        }
    }

    func setCallbackAlarms(shared: [CallbackAlarm], own: [CallbackAlarm]) {
        state.withLock { state in
            state.sharedCallbacks = shared.map(Alarm.callbacks)
            state.ownCallbacks = own.map(Alarm.callbacks)
        }
    }

    private func withoutRemovedApps(_ alarms: [Alarm]) -> [Alarm] {
        alarms.filter { alarm in
            guard let app = alarm.credentialID?.app else { return true }
            return directory[app] != nil
        }
    }

    private var currentRefusals: [AddressRefusal] {
        let refusals = state.withLock { $0.addressRefusals }
        let now = clock.now
        return refusals.values.filter { now < $0.until && directory[$0.app] != nil }
    }

    private var nodeAlarms: [Alarm] {
        let state = state.withLock { $0 }
        let certificateAlarms = CertificateRole.allCases.flatMap { state.certificateAlarms[$0, default: []] }
        return [state.reloadAlarm, state.webhookAlarm].compactMap(\.self) + state.registryAlarms + certificateAlarms
    }
}
