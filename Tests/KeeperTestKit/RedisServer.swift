internal import ClusterObservation
internal import LocalCluster
internal import Subprocess

/// A private `redis-server` on a free port of the loopback, without persistence, gone after the test.
public final class RedisServer: Sendable {
    /// Where it listens, on 127.0.0.1.
    public let port: Int

    private let child: Child

    /// The server did not say that it was ready; with what it said instead.
    public struct NotStarted: Error {
        let output: String
    }

    private init(port: Int, child: Child) {
        self.port = port
        self.child = child
    }

    static func start(
        _ arguments: [String], in folder: Folder, _ children: Children, program: String = "redis-server"
    ) async throws -> RedisServer {
        var output = ""
        for _ in 0..<8 {
            // Below the range from which the kernel takes the ports of outgoing connections.
            let port = Int.random(in: 15_000..<32_000)
            let common = ["--port", "\(port)", "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"]
            let child = try await children.start(
                program, common + ["--dir", folder.path] + arguments, name: program)
            try await eventually("Redis is ready, or has given up") {
                output = child.output
                return child.ending != nil || output.contains("Ready to accept connections")
            }
            if child.ending == nil { return RedisServer(port: port, child: child) }
        }
        throw NotStarted(output: output)
    }

    /// Starts a sentinel with a file that it may write.
    static func startSentinel(_ file: String, port: Int, _ children: Children) async throws -> RedisServer {
        let child = try await children.start("redis-server", [file, "--sentinel"], name: "redis-sentinel")
        try await eventually("the sentinel watches, or has given up") {
            child.ending != nil || child.output.contains("+monitor master")
        }
        guard child.ending == nil else { throw NotStarted(output: child.output) }
        return RedisServer(port: port, child: child)
    }

    /// What it has said so far.
    var output: String { child.output }

    /// Lets the server do nothing until it is woken; its machine still takes connections for it.
    public func freeze() throws { try child.send(.suspend) }

    /// Ends `freeze()`.
    public func wake() throws { try child.send(.resume) }

    /// Ends the server before its scope does.
    ///
    /// Connections to it end at once.
    public func stop() async throws {
        try child.send(.kill)
        _ = try await child.ended(within: .seconds(20))
    }
}

/// Runs `body` with a server of its own; extra `arguments` are as on its command line.
public func withRedisServer<Value: Sendable>(
    _ arguments: [String] = [], program: String = "redis-server", _ body: (RedisServer) async throws -> Value
) async throws -> Value {
    try await Folder.with { folder in
        try await withChildren { children in
            try await body(try await RedisServer.start(arguments, in: folder, children, program: program))
        }
    }
}
