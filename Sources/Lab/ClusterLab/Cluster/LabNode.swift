import Synchronization

/// A node in a ``Cluster``.
///
/// The same instance represents the node across restarts.
package final class LabNode: Sendable {
    /// A network link that a relay can cut.
    package enum Link: Sendable {
        case redis
        case wechat
        /// The link from the other nodes to this one.
        case peers
    }

    package let name: String
    package let http: LabClient
    /// The port of `node.public`, which is open only if the plan has HAProxy.
    let publicPort: Int
    let relays: [Link: TCPRelay]
    private let arguments: [String]
    private let sandbox: Sandbox
    private let processes = Mutex<[ChildProcess]>([])

    init(
        name: String,
        http: LabClient,
        publicPort: Int,
        relays: [Link: TCPRelay],
        arguments: [String],
        sandbox: Sandbox
    ) {
        self.name = name
        self.http = http
        self.publicPort = publicPort
        self.relays = relays
        self.arguments = arguments
        self.sandbox = sandbox
    }

    /// The path of the configuration file.
    package var file: String { "\(sandbox.path)/\(fileName)" }

    private var fileName: String { "\(name).yaml" }

    /// The latest process, which may have exited.
    package var process: ChildProcess? { processes.withLock { $0.last } }

    /// The combined log of all of this node's processes.
    package var log: String { processes.withLock { $0 }.map(\.output).joined() }

    package var isRunning: Bool {
        guard let process else { return false }
        return process.terminationStatus == nil
    }

    /// Whether the node reports that it is the leader.
    package var isLeader: Bool {
        get async { await http.isOK("/leader") }
    }

    /// Returns a link's relay, and throws if ``ClusterPlan/relays`` does not list the link.
    package func relay(_ link: Link) throws -> TCPRelay {
        guard let relay = relays[link] else { throw LabError("the plan has no relay for \(link)") }
        return relay
    }

    /// Starts a process and waits until it is listening.
    package func start(_ program: String = "wxkeeper", environment: [String: String] = [:]) async throws {
        let child = try await sandbox.start(program, ["serve", "--config", file] + arguments, environment: environment)
        processes.withLock { $0.append(child) }
        try await child.waitUntil("node \(name) is listening") { await http.isOK("/livez") }
    }

    /// Sends a signal if the node is running.
    package func send(_ signal: ChildProcess.Signal) {
        process?.send(signal)
    }

    /// Sends SIGTERM, waits for the process to exit, and throws unless the exit status is 0.
    package func stop() async throws {
        guard let process else { return }
        process.send(.terminate)

        let status = try await process.ended()
        guard status == .exited(0) else {
            throw LabError("node \(name) \(status) after SIGTERM:\n\(process.lastOutput)")
        }
    }

    /// Sends SIGKILL and waits for the process to exit.
    ///
    /// Unless ``release()`` follows, this simulates losing the machine.
    package func kill() async {
        await process?.kill()
    }

    /// Runs `wxkeeper release`, as systemd does after the process exits.
    package func release() async throws {
        try await ProcessResult(running: "wxkeeper", ["release", "--config", file]).checked()
    }

    /// Edits the configuration file.
    ///
    /// The change takes effect at the next start or SIGHUP. Throws if the file does not contain `old`.
    package func configure(replacing old: String, with new: String) throws {
        let yaml = try readFile(file)
        guard yaml.contains(old) else {
            throw LabError("\(file) does not contain \(old)")
        }
        try writeConfiguration(yaml.replacing(old, with: new))
    }

    /// Throws if any of the node's processes crashed.
    ///
    /// Exit status 0 and SIGKILL do not count as crashes.
    func checkForCrashes() throws {
        let expectedStatuses: [ChildProcess.TerminationStatus] = [
            .exited(0), .signaled(ChildProcess.Signal.kill.rawValue),
        ]
        for process in processes.withLock({ $0 }) {
            guard let status = process.terminationStatus, !expectedStatuses.contains(status) else { continue }
            throw LabError("node \(name) crashed, \(status):\n\(process.lastOutput)")
        }
    }

    func writeConfiguration(_ yaml: String) throws {
        try sandbox.write(yaml, to: fileName)
    }
}
