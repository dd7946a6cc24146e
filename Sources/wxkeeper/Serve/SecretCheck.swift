import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperStore
import Localization
import Storage
import Threads

/// Detects a rotation of `cluster.secret` whose steps are out of order, before the node changes anything.
enum SecretCheck {
    /// The node must not start with these secrets.
    struct Failure: Error {
        let message: Message
    }

    private static let redisTimeout = Duration.seconds(2)

    /// Compares the secrets with those of the last start and, if they were swapped, with those of the running nodes.
    ///
    /// - Parameter last: The ledger of the previous run, or nil if there is none.
    /// - Returns: A warning, or nil if there is none.
    static func run(on configuration: Configuration, after last: SecretLedger?) async throws(Failure) -> Message? {
        guard let cluster = configuration.cluster else { return nil }
        let node = configuration.node
        let secrets = SecretUse(cluster)

        if last?.losesData(with: secrets) == true {
            throw Failure(message: .secretRemovedEarly(ledgerPath: "\(node.state)/\(SecretLedger.fileName)"))
        }
        if secrets.secondary != nil, last?.use.primary != secrets.primary {
            try await requireReadiness(forSwapOn: node.id, in: cluster)
        }

        guard let last else { return nil }
        guard secrets.accepts(last.use.primary) else { return .secretReplaced }
        return last.losesPasses(with: secrets, at: Date.now.unixSeconds) ? .passesInvalidated : nil
    }

    private static func requireReadiness(forSwapOn node: NodeName, in cluster: ClusterSettings) async throws(Failure) {
        if await unpreparedPeers(of: node, in: cluster).isEmpty { return }

        // A node that was just killed is still listed as running.
        _ = await Task.pause(for: Schedule.missingAfter)
        let unprepared = await unpreparedPeers(of: node, in: cluster)
        guard unprepared.isEmpty else { throw Failure(message: .secretSwappedEarly(on: node, lacking: unprepared)) }
    }

    /// The running nodes that would be locked out if this node became the first to write with its secret.
    ///
    /// A node must be able to start while Redis is unavailable, so the result is then empty. An alarm follows later.
    private static func unpreparedPeers(of node: NodeName, in cluster: ClusterSettings) async -> [NodeName] {
        let store = RedisStore.silent(for: cluster)
        let members = try? await store.runningMembers(before: .now + redisTimeout)
        await store.close()

        let secrets = SecretUse(cluster)
        let peers = members?.filter { $0.name != node } ?? []
        let isAlreadyInUse = peers.contains { $0.secrets?.primary == secrets.primary }
        return isAlreadyInUse ? [] : secrets.membersLackingPrimary(among: peers)
    }
}
