/// A Redis master, its replicas and three Sentinels, all preconfigured to know each other.
package struct SentinelSet: Sendable {
    private struct Member: Equatable {
        /// Sentinel requires 40 hex digits.
        let id: String
        let port: Int
    }

    /// The master's name in Sentinel.
    package static let name = "mymaster"

    /// The Redis servers, starting with the initial master.
    package private(set) var servers: [RedisServer]
    package private(set) var sentinels: [RedisServer] = []

    /// Starts all servers and Sentinels.
    ///
    /// The Sentinels replace a master that has not responded for two seconds.
    package init(replicas: Int = 1, in sandbox: Sandbox) async throws {
        let master = try await RedisServer(in: sandbox)
        servers = [master]
        var sharedSettings = [
            "sentinel monitor \(Self.name) 127.0.0.1 \(master.port) 2",
            "sentinel down-after-milliseconds \(Self.name) 2000",
            "sentinel failover-timeout \(Self.name) 6000",
        ]

        for _ in 0..<replicas {
            let replica = try await RedisServer(settings: ["replicaof 127.0.0.1 \(master.port)"], in: sandbox)
            try await eventually("the replica is in sync") { try await replica.run("ROLE").contains("connected") }
            sharedSettings.append("sentinel known-replica \(Self.name) 127.0.0.1 \(replica.port)")
            servers.append(replica)
        }

        let members = try ["1", "2", "3"].map { digit in
            Member(id: String(repeating: digit, count: 40), port: try sandbox.port())
        }
        for member in members {
            var settings = sharedSettings + ["sentinel myid \(member.id)"]
            for peer in members where peer != member {
                settings.append("sentinel known-sentinel \(Self.name) 127.0.0.1 \(peer.port) \(peer.id)")
            }
            let sentinel = try await RedisServer(["--sentinel"], settings: settings, port: member.port, in: sandbox)
            sentinels.append(sentinel)
        }
    }

    /// The value for `cluster.redis`.
    package var url: String {
        let addresses = sentinels.map { "127.0.0.1:\($0.port)" }.joined(separator: ",")
        return "redis+sentinel://\(addresses)/\(Self.name)"
    }

    /// Returns the server that the first Sentinel reports as the master.
    package func master() async throws -> RedisServer? {
        let hostAndPort = try await sentinels[0].run("SENTINEL", "GET-MASTER-ADDR-BY-NAME", Self.name)
        return servers.first { hostAndPort.hasSuffix("\n\($0.port)") }
    }
}
