internal import ClusterObservation

/// A master of Redis with two copies, and beside each server a sentinel.
package struct SentinelRedis: Sendable {
    /// How long a master must be silent before another takes its place.
    private static let patience = Duration.seconds(1)
    /// Each question starts a `redis-cli`, so poll slowly.
    private static let pause = Duration.milliseconds(50)

    /// The first is the master at the start.
    package let servers: [RedisProcess]
    package let watchers: [RedisProcess]
    private let folder: Folder

    package var url: String {
        let places = watchers.map { "\($0.host):\($0.port)" }.joined(separator: ",")
        return "redis+sentinel://\(places)/\(SentinelConfiguration.master)"
    }

    init(plan: ClusterPlan, folder: Folder, children: Children) async throws {
        var processes: [RedisProcess] = []
        for number in 0..<6 {
            processes.append(
                RedisProcess(
                    number % 3, port: try await FreePorts.take(), plan: plan, folder: folder, children: children))
        }
        (servers, watchers) = (Array(processes.prefix(3)), Array(processes.suffix(3)))
        self.folder = folder
    }

    package func start() async throws {
        try await servers[0].start()
        for copy in servers.dropFirst() { try await copy.start(copying: servers[0]) }
        try await eventually("two servers copy the master") { try await isCopied(servers[0]) }
        let configuration = SentinelConfiguration(
            servers: servers.map { ($0.host, $0.port) }, sentinels: watchers.map { ($0.host, $0.port) },
            patience: Self.patience, folder: folder.path)
        for (number, sentinel) in watchers.enumerated() {
            let file = try folder.write(configuration.text(of: number), to: "sentinel-\(sentinel.port).conf")
            try await sentinel.startSentinel(file)
        }
    }

    /// The master, once all agree on it.
    package func master() async throws -> RedisProcess { try await awaitMaster { _ in true } }

    /// Waits until all agree on a master, and it is copied.
    @discardableResult
    package func awaitCopies() async throws -> RedisProcess { try await awaitMaster(isCopied) }

    private func awaitMaster(_ isAsWished: (RedisProcess) async throws -> Bool) async throws -> RedisProcess {
        var master = servers[0]
        try await eventually("all name one master of Redis, which is copied", within: .seconds(40), every: Self.pause) {
            let named = try await named()
            guard let first = named.first, named.allSatisfy({ $0 === first }) else { return false }
            master = first
            return try await isAsWished(first)
        }
        return master
    }

    /// Waits until somebody names another master than `old`.
    @discardableResult
    package func successor(of old: RedisProcess) async throws -> RedisProcess {
        var successor: RedisProcess?
        try await eventually("somebody names another master of Redis", every: Self.pause) {
            successor = try await named().first { $0 !== old }
            return successor != nil
        }
        return successor ?? old
    }

    /// The master according to each sentinel that answers.
    private func named() async throws -> [RedisProcess] {
        var named: [RedisProcess] = []
        for sentinel in watchers {
            let word = try await sentinel.run("SENTINEL", "GET-MASTER-ADDR-BY-NAME", SentinelConfiguration.master)
            named += servers.filter { word == "\($0.host)\n\($0.port)\n" }
        }
        return named
    }

    private func isCopied(_ master: RedisProcess) async throws -> Bool {
        let words = try await master.run("INFO", "replication")
        return words.split(whereSeparator: \.isNewline).count { $0.contains("state=online") } == servers.count - 1
    }

}
