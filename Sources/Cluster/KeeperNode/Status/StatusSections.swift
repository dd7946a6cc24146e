import Basics
import KeeperCore
import Synchronization

/// The sections that this node's parts have added to its status.
///
/// They travel in `NodeStatus.sections`, as "NAME DIGEST JSON". A section that does not fit there has no JSON, and the
/// other nodes fetch it when its digest changes.
package final class StatusSections: Sendable {
    struct Entry {
        let name: Substring
        let digest: Substring
        /// Nil if it has to be fetched.
        var json: Substring?

        init?(_ text: String) {
            let parts = text.utf8.split(separator: UInt8(ascii: " "), maxSplits: 2).map(Substring.init)
            guard parts.count >= 2 else { return nil }
            name = parts[0]
            digest = parts[1]
            json = parts.dropFirst(2).first
        }
    }

    /// `scripts.lua` ignores a node whose heartbeat exceeds 8 KB, which is about 6 KB before encryption and Base64.
    static let maxInlineBytes = 4000

    let peers: @Sendable () -> [NodeStatus]
    /// Asks a peer for a section's JSON.
    let fetch: @Sendable (_ name: String, _ peer: NodeStatus) async -> String?

    private let texts = Mutex<[String: (header: String, json: String)]>([:])
    private let latestSummary = Mutex<[String]>([])

    init(
        peers: @escaping @Sendable () -> [NodeStatus] = { [] },
        fetch: @escaping @Sendable (String, NodeStatus) async -> String? = { _, _ in nil }
    ) {
        self.peers = peers
        self.fetch = fetch
    }

    /// The value of `NodeStatus.sections`.
    var summary: [String] { latestSummary.withLock { $0 } }

    /// Returns a section's JSON.
    subscript(name: String) -> String? {
        texts.withLock { $0[name]?.json }
    }

    func set(_ name: String, json: [UInt8]) {
        let header = "\(name) \(Crypto.sha256(json).hex.prefix(16))"
        texts.withLock { texts in
            texts[name] = (header, String(utf8: json))

            var room = Self.maxInlineBytes
            let smallestFirst = texts.values.sorted {
                ($0.json.utf8.count, $0.header) < ($1.json.utf8.count, $1.header)
            }
            let summary = smallestFirst.map { header, json in
                room -= json.utf8.count > room ? json.utf8.count : JSON.quoted(json).utf8.count
                return room >= 0 ? "\(header) \(json)" : header
            }
            latestSummary.withLock { $0 = summary }
        }
    }
}

extension NodeState {
    /// The other nodes whose statuses are recent enough to count, including those that are shutting down.
    var reportingPeers: [NodeStatus] {
        view.members.filter { $0.name != me.name && ($0.hasHeartbeat || $0.isResponding) }.map(\.status)
    }
}
