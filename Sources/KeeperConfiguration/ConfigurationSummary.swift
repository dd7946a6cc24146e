internal import KeeperCore
internal import KeeperHTTP

/// What a configuration means, in a few lines for the operator who wrote it.
///
/// Holds no secret.
package struct ConfigurationSummary: CustomStringConvertible {
    let configuration: Configuration

    /// What `configuration` means.
    package init(configuration: Configuration) { self.configuration = configuration }

    package var description: String {
        let rows = [
            ("cluster", cluster), ("node", node), ("lease", lease), ("wechat", wechat), ("apps", apps),
            ("clients", clients), ("alarms", alarms), ("audit", audit),
        ]
        return rows.map(Self.row).joined(separator: "\n")
    }

    /// One line of the summary.
    package static func row(_ name: String, _ text: String) -> String {
        name + String(repeating: " ", count: 9 - name.count) + text
    }

    private var cluster: String {
        switch configuration.storage {
        case .folder(let path): return "none: a single node that keeps its tokens in \(path)"
        case .redis(let cluster):
            let redis = cluster.redis
            let identity = redis.password == nil ? "without a password" : "as \(redis.user ?? "the default user")"
            let manner = redis.isSecured ? ", by TLS" : ""
            return "\(cluster.name), in Redis at \(redis), database \(redis.database), \(identity)\(manner)"
        }
    }

    private var node: String {
        let node = configuration.node
        let manner = configuration.tls != nil ? " by TLS" : node.listen.isLoopback ? "" : " in plaintext"
        let peers = configuration.cluster == nil ? "" : ", reached by others at \(node.advertise)"
        return "\(node.id), listens on \(node.listen)\(manner)\(peers), drains for \(DurationText.write(node.drain))"
    }

    private var lease: String {
        let schedule = configuration.schedule
        let ttl = configuration.cluster == nil ? "none" : DurationText.write(schedule.ttl)
        return "\(ttl); no rotation for \(DurationText.write(schedule.callWindow)) after a start or an unanswered call"
    }

    private var wechat: String {
        let (wechat, schedule) = (configuration.wechat, configuration.schedule)
        let watch = schedule.watch == .zero ? "not watched" : "watched every \(DurationText.write(schedule.watch))"
        let fallbacks = wechat.fallbackURLs.map { ", or \($0)" }.joined()
        return "\(wechat.baseURL)\(fallbacks), calls of at most \(DurationText.write(schedule.callTimeout)); "
            + "overlap \(DurationText.write(schedule.overlap)); tokens \(watch)"
    }

    private var apps: String {
        let count = configuration.apps.count
        let classic = configuration.apps.count { $0.api == .classic }
        let mirrored = configuration.apps.count { !$0.mirrors.isEmpty }
        let mirrors = mirrored == 0 ? "" : "; tokens of \(mirrored) mirrored under other keys in Redis"
        return "\(count)" + (count == 0 ? "" : " (\(count - classic) stable, \(classic) classic)") + mirrors
    }

    private var alarms: String {
        configuration.alarms.map { "posted as \($0.format.rawValue) to a webhook (not shown)" } ?? "not posted"
    }

    private var audit: String {
        guard let audit = configuration.audit else { return "not written" }
        return "written to \(audit.file), reads: \(audit.reads.rawValue); \(audit.keep) full files of "
            + "\(audit.megabytes) MB are kept"
    }

    private var clients: String {
        let count = configuration.clients.count
        let rights = Configuration.Scope.allCases.map { scope in
            "\(configuration.clients.count { $0.scopes.contains(scope) }) \(scope.rawValue)"
        }
        return "\(count)" + (count == 0 ? "" : " (\(rights.joined(separator: ", ")))")
    }
}
