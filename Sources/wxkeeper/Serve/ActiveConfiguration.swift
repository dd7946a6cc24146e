import Alarms
import Basics
import Certificates
import FoundationEssentials
import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import Synchronization

/// Holds the current configuration and serializes changes to it.
///
/// Reloads and certificate renewals run in different tasks. Each applies its change while holding the lock, so neither
/// can undo the other's.
final class ActiveConfiguration: Sendable {
    /// The certificates that a reload could not install.
    struct CertificateProblems {
        /// The paths are unchanged, so `CertificateWatcher` keeps trying.
        var warnings: [Message] = []
        /// The paths are new, so only another reload tries them again.
        var errors: [Message] = []
    }

    private struct State {
        /// The current configuration, except that its certificates are not updated after startup.
        var configuration: Configuration
        /// The certificates in use.
        ///
        /// The set of roles never changes, because turning TLS on or off requires a restart.
        var certificates: [CertificateRole: LoadedCertificates]
    }

    private static let alarmSource = "reload"

    private let state: Mutex<State>
    private let node: NodeName
    private let reloadNode: @Sendable (Configuration) async -> Void
    private let alarmBoard: AlarmBoard
    private let server: NodeServer
    /// Nil on a single node.
    private let redisStore: RedisStore?

    init(
        _ configuration: Configuration,
        reloadNode: @escaping @Sendable (Configuration) async -> Void,
        alarmBoard: AlarmBoard,
        server: NodeServer,
        redisStore: RedisStore?
    ) {
        state = Mutex(State(configuration: configuration, certificates: configuration.certificatesByRole))
        node = configuration.node.id
        self.reloadNode = reloadNode
        self.alarmBoard = alarmBoard
        self.server = server
        self.redisStore = redisStore
    }

    // MARK: Reloading

    /// Applies the apps, clients, alarms, subscriber networks and certificates from `next`.
    ///
    /// This clears the failed-reload alarm, or raises it if certificates at new paths are rejected.
    func apply(_ next: Configuration) async -> CertificateProblems {
        var problems = CertificateProblems()
        let applied = state.withLock { state in
            state.configuration.apps = next.apps
            state.configuration.clients = next.clients
            state.configuration.alarms = next.alarms
            state.configuration.node.subscriberNetworks = next.node.subscriberNetworks

            for (role, certificates) in next.certificatesByRole where state.certificates[role] != nil {
                do throws(CertificateFailure) {
                    try install(certificates, in: &state)
                } catch {
                    if certificates.identity?.files == state.certificates[role]?.identity?.files {
                        problems.warnings.append(Alarm.certificateUnusable(next.node.id, role, error).message)
                    } else {
                        problems.errors.append(.certificateRejected(next.node.id, role, error))
                    }
                }
            }
            return state.configuration
        }
        await reloadNode(applied)
        if let error = problems.errors.first {
            raiseReloadAlarm(error)
        } else {
            alarmBoard.set([], from: Self.alarmSource)
        }
        return problems
    }

    /// Raises an alarm that lasts until the next `apply`.
    func recordFailedReload(_ failure: ReloadFailure) {
        raiseReloadAlarm(.reloadFailed(on: node, cause: failure.message))
    }

    private func raiseReloadAlarm(_ message: Message) {
        var alarm = Alarm(.reloadFailed, message: message, isUrgent: true)
        alarm.isLogged = false
        alarmBoard.set([alarm], from: Self.alarmSource)
    }

    /// Returns the sections that changed in `next` but require a restart to take effect.
    func sectionsNeedingRestart(for next: Configuration) -> [String] {
        state.withLock { $0.configuration.sectionsNeedingRestart(for: next) }
    }

    // MARK: Certificates

    var certificateRoles: [CertificateRole] {
        CertificateRole.allCases.filter { certificates(for: $0) != nil }
    }

    /// Returns the certificates for `role`, or nil if it does not use TLS.
    func certificates(for role: CertificateRole) -> LoadedCertificates? {
        state.withLock { $0.certificates[role] }
    }

    /// Switches new connections to the `renewed` certificates.
    ///
    /// - Returns: False if a reload already replaced `previous`. The reload wins, because it may use other files.
    /// - Throws: `CertificateFailure` if `renewed` cannot be installed.
    func replace(_ previous: LoadedCertificates, with renewed: LoadedCertificates) throws -> Bool {
        try state.withLock { state in
            guard state.certificates[renewed.role] == previous else { return false }
            try install(renewed, in: &state)
            return true
        }
    }

    private func install(_ certificates: LoadedCertificates, in state: inout State) throws(CertificateFailure) {
        let now = Date.now.unixSeconds
        let isCurrentInDate = state.certificates[certificates.role]?.dateFailure(at: now) == nil
        if isCurrentInDate, let failure = certificates.dateFailure(at: now) { throw failure }

        // Other nodes verify the certificate against the advertised host.
        if certificates.role == .server, state.configuration.cluster != nil {
            let host = state.configuration.node.advertise.address.host
            let wasValid = state.certificates[.server]?.isValid(forHost: host) == true
            if wasValid, !certificates.isValid(forHost: host) { throw .lacksHost(host) }
        }

        do {
            switch certificates {
            case .server(let identity): try server.renewTLS(identity)
            case .publicServer(let identity): try server.renewPublicTLS(identity)
            case .redis(let settings, _): try redisStore?.renewTLS(settings)
            }
        } catch {
            throw .unsupported
        }
        state.certificates[certificates.role] = certificates
    }
}
