import KeeperConfiguration
import KeeperCore
import Synchronization

/// Finds out where the other nodes' apps and clients differ from this node's.
///
/// Every heartbeat carries a digest. Only when a peer's is not ours do we ask that peer for its whole `Inventory`,
/// because that may list thirty thousand items. While the store is away, we ask the peers for their digests too.
final class InventoryMonitor: Sendable {
    private static let period = Duration.seconds(1)

    /// What comparing two inventories gave, by their digests.
    private struct Finding {
        let ours: Fingerprint
        /// Nil if the peer could not be asked.
        let theirs: Fingerprint?
        let differences: [Difference]
    }

    /// The inventory is made anew when it is needed, which is rare; the configuration is in memory anyway.
    private struct Source {
        let apps: [App]
        let clients: [Client]
        let digest: Fingerprint
    }

    private let source: Mutex<Source>
    private let secret: ClusterSecret
    private let peers: Peers
    private let table: ReadTable

    init(_ configuration: Configuration, secret: ClusterSecret, peers: Peers, table: ReadTable) {
        source = Mutex(Self.source(from: configuration, secret: secret))
        self.secret = secret
        self.peers = peers
        self.table = table
    }

    var digest: Fingerprint { source.withLock { $0.digest } }

    /// This node's inventory; takes time in proportion to the number of apps and clients.
    var inventory: Inventory {
        let source = source.withLock { $0 }
        return Inventory(apps: source.apps, clients: source.clients, secret: secret)
    }

    /// Takes over the apps and clients of a configuration that was reloaded.
    func configure(_ configuration: Configuration) {
        let next = Self.source(from: configuration, secret: secret)
        source.withLock { $0 = next }
    }

    /// Compares once a second until it is cancelled, and calls `report` whenever the result has changed.
    func run(report: (Comparison) -> Void) async {
        var findings: [NodeName: Finding] = [:]
        var reported: [Difference] = []
        while (try? await Task.sleep(for: Self.period)) != nil {
            let node = table.node
            findings = await compare(with: node.peers, previous: findings, hasHeartbeats: !node.isWithoutStore)
            let differences = node.peers.flatMap { findings[$0.name]?.differences ?? [] }
            guard differences != reported else { continue }
            reported = differences
            report(Comparison(differences, on: node.me.name))
        }
    }

    /// Asks all at once, so that a peer that does not answer delays the result only once.
    private func compare(
        with peers: [Member],
        previous: [NodeName: Finding],
        hasHeartbeats: Bool
    ) async -> [NodeName: Finding] {
        await withTaskGroup(of: (NodeName, Finding?).self) { group in
            for peer in peers {
                group.addTask {
                    let theirs = hasHeartbeats ? peer.inventoryDigest : await self.peers.inventoryDigest(of: peer)
                    return (peer.name, await self.compare(with: peer, digest: theirs, previous: previous[peer.name]))
                }
            }
            var findings: [NodeName: Finding] = [:]
            for await (name, finding) in group { findings[name] = finding }
            return findings
        }
    }

    /// Nil if the peer's digest is ours, or unknown.
    private func compare(with peer: Member, digest theirDigest: Fingerprint?, previous: Finding?) async -> Finding? {
        guard let theirDigest, theirDigest != digest else { return nil }
        if let previous, previous.ours == digest, previous.theirs == theirDigest { return previous }
        guard let theirs = try? await peers.inventory(of: peer) else {
            return Finding(ours: digest, theirs: nil, differences: [Difference(peer.name, .unknown)])
        }
        let ours = inventory
        return Finding(
            ours: ours.digest,
            theirs: theirs.digest,
            differences: ours.differences(from: theirs, of: peer.name)
        )
    }

    private static func source(from configuration: Configuration, secret: ClusterSecret) -> Source {
        let inventory = Inventory(apps: configuration.apps, clients: configuration.clients, secret: secret)
        return Source(apps: configuration.apps, clients: configuration.clients, digest: inventory.digest)
    }
}
