import Synchronization

/// A private `redis-server` on the loopback; it writes to disk only when told to `SAVE`.
package final class RedisServer: Sendable {
    package let port: Int
    private let program: String
    private let arguments: [String]
    private let sandbox: Sandbox
    private let child = Mutex<Child?>(nil)

    /// Starts a server with the given lines in its configuration file and further command-line `arguments`.
    package init(
        _ arguments: [String] = [],
        settings: [String] = [],
        program: String = "redis-server",
        port: Int? = nil,
        in sandbox: Sandbox
    ) async throws {
        let port = try port ?? sandbox.port()
        let common = [
            "port \(port)", "bind 127.0.0.1", "dir \"\(sandbox.path)\"", "dbfilename \(port).rdb", "save \"\"",
            "rdbcompression no", "repl-diskless-sync-delay 0",
        ]
        let file = try sandbox.write((common + settings).joined(separator: "\n"), to: "redis-\(port).conf")
        (self.port, self.program, self.arguments, self.sandbox) = (port, program, [file] + arguments, sandbox)
        try await start()
    }

    package var url: String { "redis://127.0.0.1:\(port)" }

    /// Starts the server again after ``stop()``, with the data of the last `SAVE`.
    package func start() async throws {
        let process = try await sandbox.start(program, arguments)
        child.withLock { $0 = process }
        try await process.waitFor(arguments.contains("--sentinel") ? "+monitor master" : "Ready to accept connections")
    }

    /// Kills the server.
    package func stop() async { await child.withLock(\.self)?.kill() }

    /// Suspends the server until ``wake()``; the kernel still accepts connections for it.
    package func freeze() { child.withLock { $0?.send(.suspend) } }

    package func wake() { child.withLock { $0?.send(.resume) } }

    /// Runs `redis-cli` and returns its output without the last newline.
    @discardableResult
    package func run(_ command: String...) async throws -> String {
        String(try await Finished(running: "redis-cli", ["-p", "\(port)"] + command).checked().dropLast())
    }
}

/// A master, its replicas and three sentinels, which know each other from the start.
package struct SentinelSet: Sendable {
    /// What the sentinels call the master.
    package static let name = "mymaster"

    /// The first one starts as the master.
    package private(set) var servers: [RedisServer]
    package private(set) var sentinels: [RedisServer] = []

    /// Starts all of them; the sentinels replace a master that has been silent for two seconds.
    package init(replicas: Int = 1, in sandbox: Sandbox) async throws {
        let master = try await RedisServer(in: sandbox)
        servers = [master]
        var settings = [
            "sentinel monitor \(Self.name) 127.0.0.1 \(master.port) 2",
            "sentinel down-after-milliseconds \(Self.name) 2000", "sentinel failover-timeout \(Self.name) 6000",
        ]
        for _ in 0..<replicas {
            let replica = try await RedisServer(settings: ["replicaof 127.0.0.1 \(master.port)"], in: sandbox)
            try await eventually("the replica is in sync") { try await replica.run("ROLE").contains("connected") }
            settings.append("sentinel known-replica \(Self.name) 127.0.0.1 \(replica.port)")
            servers.append(replica)
        }
        let members = try (1...3).map { (id: String(repeating: "\($0)", count: 40), port: try sandbox.port()) }
        for own in members {
            let peers = members.map {
                $0 == own
                    ? "sentinel myid \($0.id)" : "sentinel known-sentinel \(Self.name) 127.0.0.1 \($0.port) \($0.id)"
            }
            sentinels.append(
                try await RedisServer(["--sentinel"], settings: settings + peers, port: own.port, in: sandbox)
            )
        }
    }

    /// The value for `cluster.redis`.
    package var url: String {
        "redis+sentinel://\(sentinels.map { "127.0.0.1:\($0.port)" }.joined(separator: ","))/\(Self.name)"
    }

    /// The server that the first sentinel names as the master.
    package func master() async throws -> RedisServer? {
        let address = try await sentinels[0].run("SENTINEL", "GET-MASTER-ADDR-BY-NAME", Self.name)
        return servers.first { address.hasSuffix("\n\($0.port)") }
    }
}
