import KeeperCore
import KeeperRegistry
import Synchronization
import Threads

/// Pulls registry entries directly from the other nodes, so that a change reaches a node that lacks Redis, and leaves
/// a node that made it without Redis.
///
/// Every node's status carries its `RegistryDigest`, so nothing is pulled while the nodes agree.
final class PeerPuller: Sendable {
    private enum Progress: Equatable {
        case pulling
        /// We have every entry that the peer had when its status showed this digest.
        case pulled(digest: UInt64)
    }

    private static let period = Duration.milliseconds(250)
    /// Enough for a whole registry over a slow link.
    private static let backgroundTimeout = Duration.seconds(10)
    /// The limit for a pull that a request or the start of the node waits for.
    private static let urgentTimeout = Duration.seconds(2)
    /// Limits the open connections, because the roster may list many nodes that are long gone.
    private static let maxMembersAtStart = 8

    private let registrar: Registrar
    private let peers: PeerClient
    private let table: ReadTable
    private let progress = Mutex<[NodeName: Progress]>([:])

    init(registrar: Registrar, peers: PeerClient, table: ReadTable) {
        self.registrar = registrar
        self.peers = peers
        self.table = table
    }

    /// Runs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            while await Task.pause(untilNext: Self.period) {
                for peer in respondingPeers {
                    guard let digest = peer.registryDigest, claimPull(from: peer.name, with: digest) else { continue }
                    group.addTask {
                        let hasPulled = await self.pull(from: peer, timeout: Self.backgroundTimeout)
                        self.progress.withLock { $0[peer.name] = hasPulled ? .pulled(digest: digest) : nil }
                    }
                }
            }
        }
    }

    /// Pulls from every peer that responds, whatever its last status said.
    func pullFromPeers() async {
        await pull(fromAll: respondingPeers)
    }

    /// Pulls from the members that were seen last, for a node that has no status from any of them yet.
    func pullAtStart() async {
        let node = table.node
        let others = node.view.members.filter { $0.name != node.me.name }.sorted { $0.silence < $1.silence }
        await pull(fromAll: others.prefix(Self.maxMembersAtStart).map(\.status))
    }

    /// Gets another node's entry from that node or from the store, and returns whether it arrived within two seconds.
    func catchUp(with header: RegistryEntry.Header, from sender: NodeName) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { await self.registrar.catchUp(with: header) }
            if let member = table.node.view[sender]?.status {
                group.addTask { await self.pull(from: member, timeout: Self.urgentTimeout) }
            }
            defer { group.cancelAll() }
            return await group.contains(true)
        }
    }

    private var respondingPeers: [NodeStatus] {
        table.node.view.peers.filter(\.isResponding).map(\.status)
    }

    /// Returns whether a pull from this peer is due, and if so, marks it as running.
    private func claimPull(from peer: NodeName, with digest: UInt64) -> Bool {
        guard digest != registrar.state.registry.digest.value else { return false }
        return progress.withLock { progress in
            guard progress[peer] != .pulling, progress[peer] != .pulled(digest: digest) else { return false }
            progress[peer] = .pulling
            return true
        }
    }

    private func pull(fromAll members: [NodeStatus]) async {
        await withDiscardingTaskGroup { group in
            for member in members {
                group.addTask { await self.pull(from: member, timeout: Self.urgentTimeout) }
            }
        }
    }

    /// Applies all entries that the peer has and this node lacks, or returns false if the peer does not respond.
    @discardableResult
    private func pull(from peer: NodeStatus, timeout: Duration) async -> Bool {
        let digest = registrar.state.registry.digest
        guard let records = await peers.records(missingFrom: digest, at: peer, timeout: timeout) else { return false }
        await registrar.merge(records: records)
        return true
    }
}
