@_exported public import ClusterLab
import FoundationEssentials

/// Whether `WXKEEPER_LONG` is set, which enables the tests that take minutes.
package let isLongRun = ProcessInfo.processInfo.environment["WXKEEPER_LONG"] != nil

/// Whether `WXKEEPER_BENCHMARK` is set, which enables the suites that limit time, CPU or memory.
///
/// `make bench` selects these suites by name, which must end in `ScaleTests`, `SpeedTests` or `CostTests`.
package let isBenchmarkRun = ProcessInfo.processInfo.environment["WXKEEPER_BENCHMARK"] != nil

/// Whether nginx is installed, which the demo does not need.
package let hasNginx = (try? Program.find("nginx")) != nil

/// 64 000 bytes of combining marks that Swift must reorder, which takes it seconds.
///
/// A run of equal marks is harmless.
package let hostileMarks = String(repeating: "\u{301}", count: 16_000) + String(repeating: "\u{316}", count: 16_000)

/// The root folder of the repository: the nearest folder above this file that has a `Package.swift`.
package let repositoryPath: String = {
    var folder = URL(filePath: #filePath)
    while folder.path != "/", !FileManager.default.fileExists(atPath: folder.path + "/Package.swift") {
        folder.deleteLastPathComponent()
    }
    return folder.path
}()

/// Whether this user may create namespaces, in which a process can be PID 1 or mount a file system.
package func canUnshare() async -> Bool {
    let result = try? await ProcessResult(running: "unshare", ["-Urpf", "true"])
    return result?.ending == .exited(0)
}

/// Runs `body` with a new Redis server, started with the given command-line arguments.
package func withRedisServer<Value>(
    _ arguments: [String] = [],
    program: String = "redis-server",
    _ body: (RedisServer) async throws -> Value
) async throws -> Value {
    try await Sandbox.with { sandbox in
        let server = try await RedisServer(arguments, program: program, in: sandbox)
        return try await body(server)
    }
}

extension SentinelSet {
    /// Runs `body` with a master, one replica and three sentinels.
    package static func with<Value>(_ body: (SentinelSet) async throws -> Value) async throws -> Value {
        try await Sandbox.with { sandbox in
            let set = try await SentinelSet(in: sandbox)
            return try await body(set)
        }
    }
}

extension Balancer {
    /// HAProxy, and nginx if it is installed, as it is after `deploy/test.sh --all`.
    package static let installed: [Balancer] = hasNginx ? [.haproxy, .nginx] : [.haproxy]
}
