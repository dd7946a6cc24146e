import FoundationEssentials
import KeeperCore
import Synchronization

/// The details of a node's process that the console shows: its version, start time, last reload and secrets.
final class ProcessDetails: Sendable {
    private let version: String
    private let startedAt = Instant.seconds(Date.now.timeIntervalSince1970)
    private let reloadedAt = Mutex<Instant?>(nil)
    private let secrets = Mutex<SecretUse?>(nil)

    init(version: String) {
        self.version = version
    }

    func recordReload() {
        reloadedAt.withLock { $0 = .seconds(Date.now.timeIntervalSince1970) }
    }

    func record(_ use: SecretUse) {
        secrets.withLock { $0 = use }
    }

    /// Copies the details into `member`.
    func fillIn(_ member: inout Member) {
        member.version = version
        member.secrets = secrets.withLock { $0 }
        member.startedAt = startedAt
        member.reloadedAt = reloadedAt.withLock { $0 }
    }
}
