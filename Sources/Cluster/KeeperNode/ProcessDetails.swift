import FoundationEssentials
import KeeperCore
import Synchronization

/// The details of a node's process that the console shows: its version, its start time and its last reload.
final class ProcessDetails: Sendable {
    private let version: String
    private let startedAt = Instant.seconds(Date.now.timeIntervalSince1970)
    private let reloadedAt = Mutex<Instant?>(nil)

    init(version: String) {
        self.version = version
    }

    func recordReload() {
        reloadedAt.withLock { $0 = .seconds(Date.now.timeIntervalSince1970) }
    }

    func fillIn(_ member: inout Member) {
        member.version = version
        member.startedAt = startedAt
        member.reloadedAt = reloadedAt.withLock { $0 }
    }
}
