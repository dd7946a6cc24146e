import Alarms
import Basics
import Certificates
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Localization
import Logging
import ServiceLifecycle
import Synchronization

/// Loads the renewed certificate files of one role, and raises alarms about them.
///
/// It reads only those files and never the configuration, so an unfinished edit there neither goes live nor blocks a
/// renewal. It polls, because inotify sees neither a swapped link further up the path nor a change on NFS.
final class CertificateWatcher: Service {
    private static let interval = Duration.seconds(5)
    /// A renewal writes its files one at a time, so it is normal for them to be briefly unusable.
    private static let gracePeriod = Duration.seconds(8)
    private static let readTimeout = Duration.seconds(10)
    /// Each hung read costs a thread, but retrying is worthwhile because the path may now point elsewhere.
    private static let maxUnfinishedReads = 32

    private let role: CertificateRole
    private let activeConfiguration: ActiveConfiguration
    private let node: NodeService
    private let logger: Logger
    private let unfinishedReads = Atomic(0)

    init(role: CertificateRole, activeConfiguration: ActiveConfiguration, node: NodeService, logger: Logger) {
        self.role = role
        self.activeConfiguration = activeConfiguration
        self.node = node
        self.logger = logger
    }

    func run() async throws {
        var debouncer = Debouncer(delay: Self.gracePeriod)
        var loggedKinds: Set<String> = []

        while true {
            var failure: CertificateFailure?
            do {
                try await renewIfChanged()
            } catch let error as CertificateFailure {
                failure = error
            }

            var alarms: [Alarm] = []
            if let failure = debouncer.debounce(failure, at: .now) {
                alarms.append(.certificateUnusable(node.state.me.name, role, failure))
            }
            if let expiryAlarm {
                alarms.append(expiryAlarm)
            }

            node.alarmBoard.set(alarms, from: role.rawValue)
            for alarm in alarms where !loggedKinds.contains(alarm.kind) {
                logger.log(alarm.message)
            }
            loggedKinds = Set(alarms.map(\.kind))

            try await Task.sleep(for: Self.interval)
        }
    }

    /// Throws a `CertificateFailure` and keeps the previous certificates if the files cannot be used.
    private func renewIfChanged() async throws {
        guard let inUse = activeConfiguration.certificates(for: role) else { return }
        let onDisk = try await reread(inUse)

        // Applying the same certificate again would make a new TLS context, in which no session can be resumed.
        guard onDisk != inUse else { return }

        if try activeConfiguration.replace(inUse, with: onDisk) {
            logger.log(.certificatesRenewed(role: role))
        }
    }

    private func reread(_ certificates: LoadedCertificates) async throws -> LoadedCertificates {
        let hasTooManyHangingReads = unfinishedReads.load(ordering: .relaxed) >= Self.maxUnfinishedReads
        if hasTooManyHangingReads { throw CertificateFailure.timedOut }

        unfinishedReads.add(1, ordering: .relaxed)
        let result = try await BlockingWork.run(within: Self.readTimeout) { [self] in
            defer { unfinishedReads.subtract(1, ordering: .relaxed) }
            return Result { try certificates.reread() }
        }
        guard let result else { throw CertificateFailure.timedOut }
        return try result.get()
    }

    /// Checks the certificate in use, which differs from the one on disk while the files are unusable.
    private var expiryAlarm: Alarm? {
        guard let identity = activeConfiguration.certificates(for: role)?.identity else { return nil }
        let timeLeft = Duration.seconds(identity.expiry - Date.now.unixSeconds)

        if timeLeft <= .zero {
            return .certificateExpired(node.state.me.name, role)
        }
        if timeLeft <= CertificateLimits.expiryWarning {
            return .certificateExpiring(node.state.me.name, role, timeLeft: timeLeft)
        }
        return nil
    }
}
