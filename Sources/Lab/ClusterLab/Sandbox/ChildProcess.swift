import FoundationEssentials
import Glibc
import Subprocess
import Synchronization
import SystemPackage

/// A child process that cannot outlive its parent.
///
/// It and its descendants are killed when the parent exits, even on `kill -9`.
package final class ChildProcess: Sendable {
    package enum TerminationStatus: Equatable, Sendable {
        case exited(Int32)
        case signaled(Int32)
    }

    /// Signals, with Linux's numbers as raw values.
    package enum Signal: Int32, Sendable {
        case hangUp = 1
        case interrupt = 2
        case kill = 9
        case terminate = 15
        case resume = 18
        case suspend = 19
    }

    /// A script that forks a watchdog and then execs the program.
    ///
    /// Its standard input is a pipe whose write end only we hold. The watchdog blocks on that pipe, so it wakes up when
    /// we close it or die, and then kills the whole process group.
    private static let launcher = """
        exec 3<&0
        { read -r _ <&3; kill -s KILL 0; } &
        exec "$@" </dev/null 3<&-
        """

    package let processID: Int32
    /// The file that receives standard output and standard error.
    package let log: String
    private let process: Task<TerminationStatus, any Error>
    private let knownStatus = Mutex<TerminationStatus?>(nil)

    init(_ command: [String], environment: [String: String], log: String) async throws {
        let (processIDs, continuation) = AsyncStream.makeStream(of: Int32.self)
        let process = Task {
            defer { continuation.finish() }
            return try await Self.run(command, environment: environment, log: log) { continuation.yield($0) }
        }

        // Await the id in a separate task, so that cancellation cannot leak a process that has already started.
        let start = Task { await processIDs.first { _ in true } }
        guard let processID = await start.value else {
            throw LabError("cannot start \(command[0]): \(await process.result)")
        }
        self.processID = processID
        self.log = log
        self.process = process

        // Set `terminationStatus` even if nothing else waits for the process.
        Task { await wait() }
    }

    /// What the process has printed so far.
    package var output: String { (try? readFile(log)) ?? "" }

    /// How the process ended, or nil while it is running.
    package var terminationStatus: TerminationStatus? { knownStatus.withLock { $0 } }

    /// The end of the output, for error messages.
    var lastOutput: Substring { output.suffix(2000) }

    /// Sends a signal if the process is still running.
    package func send(_ signal: Signal) {
        guard terminationStatus == nil else { return }
        Glibc.kill(processID, signal.rawValue)
    }

    /// Sends SIGKILL and waits for the process to exit.
    package func kill() async {
        send(.kill)
        await wait()
    }

    /// Waits for the process to exit, and throws after `timeout`.
    @discardableResult
    package func ended(within timeout: Duration = .seconds(60)) async throws -> TerminationStatus {
        try await eventually("the process exits:\n\(lastOutput)", within: timeout, every: .milliseconds(5)) {
            terminationStatus != nil
        }
        return await wait()
    }

    /// Waits until the process prints `text`, and throws if it exits first.
    package func waitFor(_ text: String) async throws {
        try await waitUntil("the process prints \"\(text)\"") { output.contains(text) }
    }

    /// Waits until `condition` is true, and throws with the last output if the process exits first.
    package func waitUntil(_ expectation: String, _ condition: () async throws -> Bool) async throws {
        try await eventually("\(expectation):\n\(lastOutput)") {
            // Read the status first, so that a process that meets the condition just before it exits still passes.
            let terminationStatus = terminationStatus
            if try await condition() { return true }
            if let terminationStatus {
                throw LabError("process \(terminationStatus) while waiting until \(expectation):\n\(lastOutput)")
            }
            return false
        }
    }

    /// Reads a field of `/proc/PID/status` in megabytes, such as `VmRSS` for current memory or `VmHWM` for the peak.
    package func megabytes(_ field: String = "VmRSS") async throws -> Double {
        let line = try await ProcessResult(running: "grep", ["^\(field):", "/proc/\(processID)/status"]).output
        guard let kilobytes = Double(line.filter(\.isNumber)) else {
            throw LabError("process \(processID) is gone")
        }
        return kilobytes / 1024
    }

    @discardableResult
    private func wait() async -> TerminationStatus {
        // 127 is what a shell reports for a command that it cannot run.
        let terminationStatus = (try? await process.value) ?? .exited(127)
        knownStatus.withLock { $0 = terminationStatus }
        return terminationStatus
    }

    /// Runs the command to completion in its own session and process group.
    private static func run(
        _ command: [String],
        environment: [String: String],
        log: String,
        onStart: @Sendable (_ processID: Int32) -> Void
    ) async throws -> TerminationStatus {
        let logFile = try FileDescriptor.open(
            FilePath(log),
            .writeOnly,
            options: [.create, .append],
            permissions: .ownerReadWrite
        )
        let watchdogPipe = try FileDescriptor.pipe()
        defer { try? watchdogPipe.writeEnd.close() }

        var variables = environment
        variables["PATH"] = environment["PATH"] ?? Program.searchPath
        // `make coverage` sets this variable.
        variables["LLVM_PROFILE_FILE"] = ProcessInfo.processInfo.environment["LLVM_PROFILE_FILE"]
        var options = PlatformOptions()
        options.createSession = true

        let outcome = try await Subprocess.run(
            .path("/bin/sh"),
            arguments: Arguments(["-c", launcher, "sh"] + command),
            environment: .custom(variables.map { name, value in Array("\(name)=\(value)\0".utf8) }),
            platformOptions: options,
            input: .fileDescriptor(watchdogPipe.readEnd, closeAfterSpawningProcess: true),
            output: .fileDescriptor(logFile, closeAfterSpawningProcess: true),
            error: .combinedWithOutput
        ) { execution in
            onStart(execution.processIdentifier.value)
        }

        switch outcome.terminationStatus {
        case .exited(let status): return .exited(status)
        case .signaled(let signal): return .signaled(signal)
        }
    }
}
