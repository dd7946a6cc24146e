import Localization
import RedisClient
import Storage

/// A server's parsed `INFO` output, with warnings about its settings.
struct ServerInfo {
    /// The fields whose values are plain words.
    ///
    /// Others are dropped, because the values end up in messages.
    private var fields: [Substring: String] = [:]

    /// Reads lines of the form `name:value`.
    init(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            guard let colon = line.firstIndex(of: ":") else { continue }
            let name = line[..<colon]
            let value = line[colon...].dropFirst()
            if value.isPlainWord {
                fields[name] = String(value)
            }
        }
    }

    /// Nil if the server does not report it.
    var version: String? {
        // Valkey also reports the version of Redis that it is compatible with.
        if let valkeyVersion = fields["valkey_version"] { return "\(valkeyVersion) (Valkey)" }
        return fields["redis_version"]
    }

    /// Nil if the server does not report it.
    var memory: RedisBudgetPolicy.Memory? {
        guard let used = Int(fields["used_memory"] ?? ""), let limit = Int(fields["maxmemory"] ?? "") else {
            return nil
        }
        return RedisBudgetPolicy.Memory(used: used, limit: limit > 0 ? limit : nil)
    }

    var isClusterEnabled: Bool { fields["cluster_enabled"] == "1" }

    /// The most important setting to change, or nil if there is none.
    func warning(hasMirrors: Bool) -> Message? {
        let policy = fields["maxmemory_policy"] ?? ""
        let evictsAnyKey = policy.hasPrefix("allkeys-")
        // The volatile policies only evict keys with a TTL. Mirrors have one, but token records do not.
        let evictsMirrors = hasMirrors && policy.hasPrefix("volatile-")
        if evictsAnyKey || evictsMirrors { return .redisEvicts(policy: policy) }

        let revealsFailovers = fields["run_id"] != nil && fields["master_replid"] != nil
        return revealsFailovers ? nil : .redisWithoutInfo
    }
}
