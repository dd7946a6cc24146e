import KeeperCore

/// The names of a cluster's keys.
///
/// `docs/redis.md` describes their contents.
struct RedisKeys: Sendable {
    let prefix: String

    var lease: String { prefix + "lease" }
    var nodes: String { prefix + "nodes" }
    var changes: String { prefix + "changes" }
    var registry: String { prefix + "registry" }
    var hintChannel: String { prefix + "hints" }

    /// The keys that every script gets first, in the order in which `scripts.lua` expects them.
    var shared: [String] { [lease, nodes, changes] }

    func record(_ id: CredentialID) -> String { "\(prefix)tok:\(id)" }
    func history(_ list: HistoryList) -> String { "\(prefix)history:\(list.rawValue)" }
}
