internal import ClusterObservation
internal import LocalCluster

/// A master, one that copies it, and three sentinels that watch them, on free ports of the loopback.
///
/// They know each other from the start, so nobody waits until they have met.
public struct SentinelSet: Sendable {
    /// What the sentinels call the master.
    public static let name = SentinelConfiguration.master

    /// At the start the first is the master.
    public let servers: [RedisServer]
    /// They agree on a failover when two do.
    public let sentinels: [RedisServer]

    /// What all of them have said so far, for whoever wants to know why they do not agree.
    public var output: String { (servers + sentinels).map(\.output).joined(separator: "\n") }

    /// Runs `body` with a set that works.
    public static func with<Value: Sendable>(_ body: (SentinelSet) async throws -> Value) async throws -> Value {
        try await Folder.with { folder in
            try await withChildren { children in
                let master = try await RedisServer.start(["--repl-diskless-sync-delay", "0"], in: folder, children)
                let copy = try await RedisServer.start(
                    ["--replicaof", "127.0.0.1", "\(master.port)", "--repl-diskless-sync-delay", "0"], in: folder,
                    children
                )
                try await eventually("the copy is complete") { copy.output.contains("Finished with success") }
                var ports: [Int] = []
                for _ in 0..<3 { ports.append(try await FreePorts.take()) }
                let configuration = SentinelConfiguration(
                    servers: [master, copy].map { ("127.0.0.1", $0.port) },
                    sentinels: ports.map { ("127.0.0.1", $0) }, patience: .seconds(2), folder: folder.path)
                var sentinels: [RedisServer] = []
                for (number, port) in ports.enumerated() {
                    sentinels.append(
                        try await RedisServer.startSentinel(
                            folder.write(configuration.text(of: number), to: "sentinel-\(port).conf"), port: port,
                            children))
                }
                return try await body(SentinelSet(servers: [master, copy], sentinels: sentinels))
            }
        }
    }
}
