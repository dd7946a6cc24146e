import Synchronization

/// A private `redis-server` on the loopback interface.
///
/// It writes to disk only on `SAVE`.
package final class RedisServer: Sendable {
    package let port: Int
    private let program: String
    private let arguments: [String]
    private let sandbox: Sandbox
    private let latestProcess = Mutex<ChildProcess?>(nil)

    /// Starts a server.
    ///
    /// `arguments` are appended to the command line, and `settings` to the configuration file.
    package init(
        _ arguments: [String] = [],
        settings: [String] = [],
        program: String = "redis-server",
        port: Int? = nil,
        in sandbox: Sandbox
    ) async throws {
        let port = try port ?? sandbox.port()
        let configuration = """
            port \(port)
            bind 127.0.0.1
            dir "\(sandbox.path)"
            dbfilename \(port).rdb
            save ""
            rdbcompression no
            repl-diskless-sync-delay 0
            \(settings.joined(separator: "\n"))
            """
        let file = try sandbox.write(configuration, to: "redis-\(port).conf")

        self.port = port
        self.program = program
        self.arguments = [file] + arguments
        self.sandbox = sandbox
        try await start()
    }

    package var url: String { "redis://127.0.0.1:\(port)" }

    /// The file that `SAVE` writes and ``start()`` loads.
    var dumpFile: String { "\(sandbox.path)/\(port).rdb" }

    private var process: ChildProcess? { latestProcess.withLock { $0 } }

    /// Restarts the server after ``stop()``, with the data from the last `SAVE`.
    package func start() async throws {
        let process = try await sandbox.start(program, arguments)
        latestProcess.withLock { $0 = process }

        let isSentinel = arguments.contains("--sentinel")
        try await process.waitFor(isSentinel ? "+monitor master" : "Ready to accept connections")
    }

    /// Kills the server.
    package func stop() async {
        await process?.kill()
    }

    /// Suspends the server until ``wake()``.
    ///
    /// The kernel still accepts connections for it.
    package func freeze() {
        process?.send(.suspend)
    }

    package func wake() {
        process?.send(.resume)
    }

    /// Runs `redis-cli` and returns its output without the trailing newline.
    ///
    /// Error replies are returned like any other reply. It throws only if `redis-cli` cannot reach the server.
    @discardableResult
    package func run(_ command: String...) async throws -> String {
        try await run(command)
    }

    func run(_ command: [String]) async throws -> String {
        let output = try await ProcessResult(running: "redis-cli", ["-p", "\(port)"] + command).checked()
        return String(output.dropLast())
    }
}
