package import ClusterObservation
internal import JSONReading
package import Subprocess
internal import Synchronization

/// One node: a process now, another after a restart, always under one name and address.
package final class ClusterNode: Sendable {
    package let name: String
    package let port: Int
    package var host: String { place.host }
    /// Its ways to Redis and to WeChat, and the others' way to it, if the plan has relays.
    package let links: Links?
    private let place: Place
    private let program: String
    /// The path of its configuration file.
    package let path: String
    private let arguments: [String]
    private let isSupervised: Bool
    private let environment: [String: String]
    private let children: Children
    private let lives = Mutex<[Child]>([])
    private let isMachineLost = Mutex(false)

    /// The relays of one node.
    package struct Links: Sendable {
        package let redis: Relay
        package let wechat: Relay
        /// The way of every other node to this one.
        package let peers: Relay

        package var all: [Relay] { [redis, wechat, peers] }
    }

    init(name: String, port: Int, path: String, links: Links?, plan: ClusterPlan, program: String, children: Children) {
        self.name = name
        self.port = port
        self.path = path
        self.links = links
        place = plan.places[name] ?? .here
        self.program = plan.nodePrograms[name] ?? program
        isSupervised = plan.isSupervised
        environment = plan.nodeEnvironments[name] ?? [:]
        arguments =
            ["serve", "--config", path, "--log-level", plan.logLevel]
            + (plan.eventLoops.map { ["--event-loops", "\($0)"] } ?? [])
            + (plan.isInspectable ? ["--inspectable"] : [])
        self.children = children
    }

    /// The process that was started last.
    package var process: Child {
        get throws {
            guard let last = lives.withLock(\.last) else { throw NotInTime(description: "\(name) is started") }
            return last
        }
    }

    /// What it has said in all its lives.
    package var log: String { lives.withLock { $0.map(\.output).joined() } }

    /// - Parameter program: The path of another program than its own, for this life.
    @discardableResult
    package func start(as program: String? = nil) async throws -> Child {
        let program = program ?? self.program
        let start = place.command(program, arguments)
        let child = try await children.start(start.program, start.arguments, name: name, environment: environment) {
            // A restart that fails shows as a node that never comes back.
            if self.isAboutToRestart { try? await self.releaseAndRestart(program) }
        }
        lives.withLock { $0.append(child) }
        isMachineLost.withLock { $0 = false }
        return child
    }

    /// Whether it was killed, and will be started again without anybody asking.
    var isAboutToRestart: Bool {
        guard isSupervised, !isMachineLost.withLock(\.self), case .signaled = try? process.ending else { return false }
        return true
    }

    /// What `ExecStopPost` and `Restart` do in the systemd unit.
    private func releaseAndRestart(_ program: String) async throws {
        let release = place.command(program, ["release", "--config", path])
        _ = try await children.start(release.program, release.arguments, name: "release").ended()
        try await hold("RestartSec", for: .milliseconds(100))
        try await start(as: program)
    }

    package func send(_ signal: Signal) throws { try process.send(signal) }

    /// Kills the node so that nobody releases its lease or restarts it.
    package func loseMachine() async throws {
        isMachineLost.withLock { $0 = true }
        try send(.kill)
        _ = try await process.ended()
    }

    /// Asks it to leave, as `systemctl stop` does.
    package func askToLeave() throws { try send(.terminate) }

    /// Stops it gracefully and starts it again.
    package func restart() async throws {
        try await process.stop(within: .seconds(30))
        try await start()
    }

    /// The status of one of the paths that need no key; nil if it does not answer.
    package func status(_ path: String, within limit: Duration = .seconds(1)) async -> Int? {
        try? await ask(port, on: host, .get(path), within: limit).status
    }

    package func leads() async -> Bool { await status("/leader") == 200 }

    /// Whether it knows that another node leads.
    package func follows() async -> Bool { ((try? await health())?.leader ?? name) != name }

    package func health() async throws -> Health {
        let answer = try await ask(port, on: host, .get("/health"))
        return try JSONReader.read(from: answer.body.utf8)
    }

    /// What the cluster remembers, by this node's word.
    /// - Parameters:
    ///   - limit: the most of each kind.
    ///   - key: of a client that may observe.
    package func history(limit: Int = 100, key: String) async throws -> HistoryReport {
        let answer = try await ask(port, on: host, .get("/history?limit=\(limit)", key: key))
        return try JSONReader.read(from: answer.body.utf8, convertsFromSnakeCase: true)
    }
}
