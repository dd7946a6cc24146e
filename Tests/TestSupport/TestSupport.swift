@_exported public import ClusterLab
import FoundationEssentials

/// Whether `WXKEEPER_LONG` asks for the tests that take minutes or measure speed.
package let isLongRun = ProcessInfo.processInfo.environment["WXKEEPER_LONG"] != nil

/// 64 000 bytes of combining marks that Swift must reorder, which takes it seconds.
///
/// A run of equal marks is harmless.
package let hostileMarks = String(repeating: "\u{301}", count: 16_000) + String(repeating: "\u{316}", count: 16_000)

/// The root folder of the repository, which is this file's path without `Tests/TestSupport/` and the name.
package let repositoryPath = "/" + #filePath.split(separator: "/").dropLast(3).joined(separator: "/")

/// Whether this user may create namespaces, in which a process can be PID 1 or mount a file system.
package func canUnshare() async -> Bool {
    let result = try? await Finished(running: "unshare", ["-Urpf", "true"])
    return result?.ending == .exited(0)
}

/// Runs `body` with a server of its own, started with the given command-line arguments.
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
