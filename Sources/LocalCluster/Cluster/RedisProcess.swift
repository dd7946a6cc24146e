internal import ClusterObservation
package import Subprocess
internal import Synchronization

/// A `redis-server` of the cluster's own, or a sentinel, which is the same program.
package final class RedisProcess: Sendable {
    package let port: Int
    package var host: String { place.host }
    private let place: Place
    /// Whether it still knows everything when it is started again after a kill.
    private let remembers: Bool
    private let password: String?
    private let options: [String]
    private let environment: [String: String]
    private let folder: Folder
    private let children: Children
    private let process = Mutex<Child?>(nil)

    /// - Parameter number: Which of the plan's places it has.
    init(_ number: Int = 0, port: Int, plan: ClusterPlan, folder: Folder, children: Children) {
        self.port = port
        options = plan.redisOptions
        place = plan.redisPlaces.indices.contains(number) ? plan.redisPlaces[number] : .here
        remembers = plan.redisRemembers
        password = plan.redisPassword
        environment = plan.redisEnvironment
        self.folder = folder
        self.children = children
    }

    package var isRunning: Bool { process.withLock { $0.map { $0.ending == nil } ?? false } }

    /// What it has said since it was started last.
    package var log: String { process.withLock { $0?.output ?? "" } }

    /// - Parameter master: Whom it copies until a sentinel says otherwise; nil: nobody.
    package func start(copying master: RedisProcess? = nil) async throws {
        var arguments = ["--port", "\(port)", "--save", "", "--dir", folder.path, "--dbfilename", "\(port).rdb"]
        arguments += remembers ? ["--appendonly", "yes", "--appendfsync", "always"] : ["--appendonly", "no"]
        // Without a password Redis answers to loopback alone, unless told that it is among friends.
        arguments += ["--bind", host, "--protected-mode", host == Place.loopback ? "yes" : "no"]
        if let password { arguments += ["--requirepass", password] }
        // The search for secrets reads the dump.
        arguments += ["--rdbcompression", "no"]
        // Who copies gets its copy at once, and not together with others after a while.
        arguments += ["--repl-diskless-sync-delay", "0"]
        if let master { arguments += ["--replicaof", "\(master.host) \(master.port)"] }
        try await launch(arguments + options, until: "Ready to accept connections")
    }

    /// Starts as a sentinel, with a file that it may write.
    func startSentinel(_ file: String) async throws {
        try await launch([file, "--sentinel"], until: "+monitor master")
    }

    private func launch(_ arguments: [String], until word: String) async throws {
        let start = place.command("redis-server", arguments)
        let child = try await children.start(
            start.program, start.arguments, name: "redis-server", environment: environment)
        process.withLock { $0 = child }
        try await eventually("Redis works") {
            if child.ending != nil { throw NotInTime(description: "Redis has ended: \(child.output)") }
            return child.output.contains(word)
        }
    }

    package func send(_ signal: Signal) throws {
        guard let child = process.withLock({ $0 }) else { throw NotInTime(description: "Redis is started") }
        try child.send(signal)
    }

    package func kill() async throws {
        guard let child = process.withLock({ $0 }), child.ending == nil else { return }
        try child.send(.kill)
        _ = try await child.ended(within: .seconds(20))
    }

    /// One command, by `redis-cli`.
    @discardableResult
    package func run(_ command: String...) async throws -> String { try await run(command) }

    @discardableResult
    package func run(_ command: [String]) async throws -> String {
        let door = password.map { ["--no-auth-warning", "-a", $0, "-n", "\(Self.database)"] } ?? []
        return try await Finished(running: "redis-cli", ["-h", host, "-p", "\(port)"] + door + command).output
    }

    /// Waits until a leader renews its lease on this server.
    package func awaitHeartbeat() async throws {
        let question = ["HMGET", ClusterPlan.key("lease"), "epoch", "beat"]
        let before = try await run(question)
        try await eventually("the lease is renewed", every: .milliseconds(50)) { try await run(question) != before }
    }

    /// Writes all it knows into a file of the cluster's folder, nothing of it compressed.
    func writeDown() async throws {
        var word = ""
        // Not while somebody takes a copy.
        try await eventually("Redis writes down what it knows: \(word)", every: .milliseconds(100)) {
            word = try await run("SAVE")
            return word == "OK\n"
        }
    }

    /// Which one is used where there is a password.
    static let database = 3
}
