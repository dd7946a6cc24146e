import FoundationEssentials
import KeeperCore
import Synchronization
import WeChatAPI

/// The details of a node's process that the console shows, such as its version, start time and secrets.
package final class ProcessDetails: Sendable {
    /// A status that changes less often is cheaper to send.
    private static let fetchTimeStep = 10.0

    private let version: String
    private let lastFetch: LastFetch
    private let startedAt = Instant.seconds(Date.now.timeIntervalSince1970)
    private let reloadedAt = Mutex<Instant?>(nil)
    private let secrets = Mutex<SecretUse?>(nil)
    private let hasUnsavedKeyUses = Atomic(false)

    init(version: String, lastFetch: LastFetch) {
        self.lastFetch = lastFetch
        self.version = version
    }

    func recordReload() {
        reloadedAt.withLock { $0 = .seconds(Date.now.timeIntervalSince1970) }
    }

    /// Sets what the heartbeats say about this node's cluster secrets.
    func record(_ use: SecretUse) {
        secrets.withLock { $0 = use }
    }

    /// Tells the cluster whether the store has all that this node knows about when keys were used.
    package func recordKeyUses(areSaved: Bool) {
        hasUnsavedKeyUses.store(!areSaved, ordering: .relaxed)
    }

    /// Copies the details into `member`.
    func fillIn(_ member: inout NodeStatus) {
        member.version = version
        member.secrets = secrets.withLock { $0 }
        member.hasUnsavedKeyUses = hasUnsavedKeyUses.load(ordering: .relaxed)
        member.startedAt = startedAt
        member.fetchedAt = lastFetch.date.map { date in
            let steps = (date.timeIntervalSince1970 / Self.fetchTimeStep).rounded(.down)
            return max(startedAt, .seconds(steps * Self.fetchTimeStep))
        }
        member.reloadedAt = reloadedAt.withLock { $0 }
    }
}
