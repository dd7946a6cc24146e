import Synchronization

/// One node of a ``Cluster``, across its restarts.
package final class LabNode: Sendable {
    /// A connection that a relay can cut.
    package enum Link: Sendable {
        case redis
        case wechat
        /// The way from the other nodes to this one.
        case peers
    }

    package let name: String
    package let http: LabClient
    /// Empty unless the plan has relays.
    package let relays: [Link: TCPRelay]
    private let arguments: [String]
    private let sandbox: Sandbox
    private let processes = Mutex<[Child]>([])

    init(name: String, http: LabClient, relays: [Link: TCPRelay], arguments: [String], sandbox: Sandbox) {
        self.name = name
        self.http = http
        self.relays = relays
        self.arguments = arguments
        self.sandbox = sandbox
    }

    /// The path of the configuration.
    package var file: String { "\(sandbox.path)/\(fileName)" }

    private var fileName: String { "\(name).yaml" }

    /// The latest process, which may have ended.
    package var process: Child? { processes.withLock { $0.last } }

    /// What all its processes have logged.
    package var log: String { processes.withLock { $0 }.map(\.output).joined() }

    package var isRunning: Bool {
        guard let process else { return false }
        return process.ending == nil
    }

    /// Whether the node says that it leads.
    package var isLeader: Bool {
        get async { await http.isOK("/leader") }
    }

    /// Starts a process and waits until it listens.
    package func start(_ program: String = "wxkeeper", environment: [String: String] = [:]) async throws {
        let child = try await sandbox.start(program, ["serve", "--config", file] + arguments, environment: environment)
        processes.withLock { $0.append(child) }
        try await child.waitUntil("node \(name) listens") { await http.isOK("/livez") }
    }

    /// Sends a signal, unless the node is not running.
    package func send(_ signal: Child.Signal) {
        process?.send(signal)
    }

    /// Sends SIGTERM and waits for the end, and throws unless the exit status is 0.
    package func stop() async throws {
        guard let process else { return }
        process.send(.terminate)

        let ending = try await process.ended()
        guard ending == .exited(0) else {
            throw LabError("node \(name) \(ending) after SIGTERM:\n\(process.lastOutput)")
        }
    }

    /// Sends SIGKILL and waits for the end.
    ///
    /// Without ``release()`` it is as if the machine were lost.
    package func kill() async {
        await process?.kill()
    }

    /// Runs `wxkeeper release`, as systemd does after the process has ended.
    package func release() async throws {
        try await Finished(running: "wxkeeper", ["release", "--config", file]).checked()
    }

    /// Edits the configuration, for the next start or SIGHUP.
    ///
    /// Throws if it does not contain `old`.
    package func configure(replacing old: String, with new: String) throws {
        let yaml = try readFile(file)
        guard yaml.contains(old) else {
            throw LabError("\(file) does not contain \(old)")
        }
        try writeConfiguration(yaml.replacing(old, with: new))
    }

    /// Throws if one of its processes has ended other than cleanly or by SIGKILL.
    func checkForCrashes() throws {
        let intendedEndings: [Child.Ending] = [.exited(0), .signaled(Child.Signal.kill.rawValue)]
        for process in processes.withLock({ $0 }) {
            guard let ending = process.ending, !intendedEndings.contains(ending) else { continue }
            throw LabError("node \(name) crashed, \(ending):\n\(process.lastOutput)")
        }
    }

    func writeConfiguration(_ yaml: String) throws {
        try sandbox.write(yaml, to: fileName)
    }
}
