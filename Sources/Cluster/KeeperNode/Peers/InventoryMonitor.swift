import KeeperConfiguration
import KeeperCore
import Synchronization
import Threads

/// Detects differences between this node's app and client configuration and its peers'.
///
/// Every status carries a digest. We ask a peer for its whole `Inventory` only if its digest differs from ours,
/// because an inventory can have thirty thousand items.
final class InventoryMonitor: Sendable {
    /// The input for our inventory.
    ///
    /// The inventory is built on demand, because it is rarely needed and the directory is in memory anyway.
    private struct Source {
        let file: Directory
        let digest: Fingerprint

        init(_ file: Directory) {
            self.file = file
            digest = file.inventory.digest
        }
    }

    /// How one peer differs from us.
    ///
    /// This stays valid until one of the two digests changes.
    private struct Finding {
        let peer: NodeName
        let ourDigest: Fingerprint
        /// Nil if the peer did not send its inventory, so that we ask again in the next round.
        let theirDigest: Fingerprint?
        let differences: [Difference]
    }

    private static let period = Duration.seconds(1)

    private let source: Mutex<Source>
    private let peers: PeerClient
    private let table: ReadTable

    init(_ file: Directory, peers: PeerClient, table: ReadTable) {
        source = Mutex(Source(file))
        self.peers = peers
        self.table = table
    }

    /// The digest of this node's inventory.
    var digest: Fingerprint { source.withLock { $0.digest } }

    /// This node's inventory.
    ///
    /// - Complexity: O(n) in the number of apps and clients.
    var inventory: Inventory {
        source.withLock { $0.file }.inventory
    }

    /// Switches to the apps and clients in `file`, if a reload or an import has replaced it.
    func configure(_ file: Directory) {
        guard source.withLock({ $0.file !== file }) else { return }
        let next = Source(file)
        source.withLock { $0 = next }
    }

    /// Compares once a second until the task is cancelled, and calls `report` whenever the result has changed.
    func run(report: (Comparison) -> Void) async {
        var findings: [NodeName: Finding] = [:]
        var reported: [Difference] = []

        while await Task.pause(for: Self.period) {
            let node = table.node
            let others = node.view.peers.map(\.member)
            findings = await compareAll(others, previous: findings)

            let differences = others.flatMap { findings[$0.name]?.differences ?? [] }
            if differences != reported {
                report(Comparison(differences, on: node.me.name))
                reported = differences
            }
        }
    }

    /// Asks all peers concurrently, so that several unresponsive peers cost only one timeout.
    private func compareAll(_ others: [Member], previous: [NodeName: Finding]) async -> [NodeName: Finding] {
        await withTaskGroup(of: Finding?.self) { group in
            for peer in others {
                group.addTask {
                    await self.compare(with: peer, previous: previous[peer.name])
                }
            }

            var findings: [NodeName: Finding] = [:]
            for await case let finding? in group {
                findings[finding.peer] = finding
            }
            return findings
        }
    }

    /// Returns nil if the peer's digest equals ours or is unknown.
    private func compare(with peer: Member, previous: Finding?) async -> Finding? {
        guard let theirDigest = peer.inventoryDigest, theirDigest != digest else { return nil }

        if let previous, previous.ourDigest == digest, previous.theirDigest == theirDigest {
            return previous
        }
        guard let theirs = await peers.inventory(of: peer) else {
            let unknown = Difference(peer.name, .unknown)
            return Finding(peer: peer.name, ourDigest: digest, theirDigest: nil, differences: [unknown])
        }

        let ours = inventory
        let differences = ours.differences(from: theirs, of: peer.name)
        return Finding(peer: peer.name, ourDigest: ours.digest, theirDigest: theirs.digest, differences: differences)
    }
}

extension Directory {
    fileprivate var inventory: Inventory { Inventory(apps: configuration.apps, clients: configuration.clients) }
}
