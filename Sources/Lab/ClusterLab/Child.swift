import FoundationEssentials
import Glibc
import Subprocess
import Synchronization
import SystemPackage

/// A child process that dies with this process, even after `kill -9`, and takes its own children along.
package final class Child: Sendable {
    package enum Ending: Equatable, Sendable {
        case exited(Int32)
        case signaled(Int32)
    }

    package enum Signal: Int32, Sendable {
        case hangUp = 1
        case interrupt = 2
        case kill = 9
        case terminate = 15
        case resume = 18
        case suspend = 19
    }

    package let processID: Int32
    /// The file that receives standard output and standard error.
    package let log: String
    private let process: Task<Ending, any Error>
    private let result = Mutex<Ending?>(nil)

    /// Leaves a shell behind that kills the process group when its input, a pipe that only we hold, closes.
    private static let launcher = #"exec 3<&0; { read -r _ <&3; kill -s KILL 0; } & exec "$@" </dev/null 3<&-"#

    init(_ command: [String], environment: [String: String], log: String) async throws {
        let (started, continuation) = AsyncStream.makeStream(of: Int32.self)
        let variables = environment.merging(["PATH": Program.searchPath]) { own, _ in own }
        let process = Task { () -> Ending in
            defer { continuation.finish() }
            let file = try FileDescriptor.open(
                FilePath(log),
                .writeOnly,
                options: [.create, .append],
                permissions: .ownerReadWrite
            )
            let pipe = try FileDescriptor.pipe()
            defer { try? pipe.writeEnd.close() }
            var options = PlatformOptions()
            options.createSession = true
            let outcome = try await Subprocess.run(
                .path("/bin/sh"),
                arguments: Arguments(["-c", Self.launcher, "sh"] + command),
                environment: .custom(variables.map { Array("\($0)=\($1)\0".utf8) }),
                platformOptions: options,
                input: .fileDescriptor(pipe.readEnd, closeAfterSpawningProcess: true),
                output: .fileDescriptor(file, closeAfterSpawningProcess: true),
                error: .combinedWithOutput
            ) { _ = continuation.yield($0.processIdentifier.value) }
            switch outcome.terminationStatus {
            case .exited(let status): return .exited(status)
            case .signaled(let signal): return .signaled(signal)
            }
        }
        // In a task of its own, so that cancellation cannot lose a process that has started.
        guard let id = await Task(operation: { await started.first { _ in true } }).value else {
            throw LabError("cannot start \(command[0]): \(await process.result)")
        }
        (processID, self.log, self.process) = (id, log, process)
        Task { await wait() }
    }

    /// What the process has printed so far.
    package var output: String { (try? readFile(log)) ?? "" }

    /// How the process ended; nil while it runs.
    package var ending: Ending? { result.withLock(\.self) }

    /// Sends a signal, unless the process has ended.
    package func send(_ signal: Signal) {
        if ending == nil { Glibc.kill(processID, signal.rawValue) }
    }

    /// Sends SIGKILL and waits for the end.
    package func kill() async {
        send(.kill)
        await wait()
    }

    /// Waits for the end.
    @discardableResult
    package func ended(within limit: Duration = .seconds(60)) async throws -> Ending {
        try await eventually("the process ends:\n\(output.suffix(2000))", within: limit, every: .milliseconds(5)) {
            ending != nil
        }
        return await wait()
    }

    /// Waits until the process prints `text`; throws if it ends first.
    package func waitFor(_ text: String) async throws {
        try await waitUntil("the process prints \"\(text)\"") { output.contains(text) }
    }

    /// Waits until `condition` holds; throws, with the last output, if the process ends first.
    package func waitUntil(_ what: String, _ condition: () async throws -> Bool) async throws {
        try await eventually("\(what):\n\(output.suffix(2000))") {
            let ending = ending
            if try await condition() { return true }
            if let ending { throw LabError("expected that \(what), but it \(ending):\n\(output.suffix(2000))") }
            return false
        }
    }

    /// A memory figure of `/proc/PID/status` in megabytes: `VmRSS` now, or `VmHWM` at the peak.
    package func megabytes(_ field: String = "VmRSS") async throws -> Double {
        let line = try await Finished(running: "grep", ["^\(field):", "/proc/\(processID)/status"]).output
        guard let kilobytes = Double(line.filter(\.isNumber)) else { throw LabError("process \(processID) is gone") }
        return kilobytes / 1024
    }

    @discardableResult
    private func wait() async -> Ending {
        let ending = (try? await process.value) ?? .exited(127)
        result.withLock { $0 = ending }
        return ending
    }
}

/// The result of running a program to its end.
package struct Finished: Sendable {
    package let ending: Child.Ending
    /// Standard output and standard error.
    package let output, errors: String

    /// Runs a program as ``Sandbox/start(_:_:environment:)`` does; kills it and throws after `limit`.
    @discardableResult
    package init(
        running program: String,
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        input: String = "",
        in folder: String = ".",
        within limit: Duration = .seconds(120)
    ) async throws {
        (ending, output, errors) = try await Sandbox.with { sandbox in
            try sandbox.write(input, to: "input")
            let script = #"exec <"$0/input" 2>"$0/errors"; cd "$1" && shift && exec "$@""#
            let child = try await sandbox.start(
                "/bin/sh",
                ["-c", script, sandbox.path, folder, Program.find(program)] + arguments,
                environment: environment
            )
            return (try await child.ended(within: limit), child.output, try readFile(sandbox.path + "/errors"))
        }
    }

    /// Returns the output; throws unless the exit status is 0.
    @discardableResult
    package func checked() throws -> String {
        guard ending == .exited(0) else { throw LabError("a command \(ending): \(errors)\(output)") }
        return output
    }
}

/// Finds programs.
package enum Program {
    /// The folder of the running program, then `PATH`, then where Debian puts HAProxy and nginx.
    package static let searchPath: String = {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "/"
        let inherited = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
        return "\(URL(filePath: own).deletingLastPathComponent().path):\(inherited):/usr/local/sbin:/usr/sbin"
    }()

    /// The path of a program; `wxkeeper` is that of the same build.
    package static func find(_ name: String) throws -> String {
        let candidates = name.contains("/") ? [name] : searchPath.split(separator: ":").map { "\($0)/\(name)" }
        guard let path = candidates.first(where: FileManager.default.isExecutableFile) else {
            throw LabError("cannot find the program \(name): install it, or add its folder to PATH")
        }
        return path
    }
}
