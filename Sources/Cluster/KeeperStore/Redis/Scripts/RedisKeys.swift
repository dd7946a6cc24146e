import KeeperCore
import Storage

/// The names of a cluster's keys.
///
/// `docs/reference/redis.md` describes their contents.
struct RedisKeys: Sendable {
    let prefix: String

    var lease: String { prefix + "lease" }
    var nodes: String { prefix + "nodes" }
    var roster: String { prefix + "roster" }
    var changes: String { prefix + "changes" }
    var registry: String { prefix + "registry" }
    var mirrors: String { prefix + "mirrors" }
    var hintChannel: String { prefix + "hints" }
    var probe: String { RedisSession.probeKey(prefix: prefix) }

    /// The keys that are passed first to every script, in the order that `scripts.lua` expects.
    var shared: [String] { [lease, nodes, changes] }

    func record(_ id: CredentialID) -> String { "\(prefix)tok:\(id)" }
    func history(_ list: HistoryList) -> String { "\(prefix)history:\(list.rawValue)" }
}
