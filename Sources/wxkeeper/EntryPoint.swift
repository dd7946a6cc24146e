import ArgumentParser
import Basics
import CLinux
import FoundationEssentials
import Glibc

/// Sets up the process and runs the command in a task, leaving the main thread free for `StopSignals`.
///
/// Commands end with `_exit`, because exit handlers would tear down OpenSSL while other threads still use it. Only help
/// and usage errors end with ArgumentParser's `exit`, before any such threads exist.
@main
enum EntryPoint {
    static func main() {
        // Both must run before a second thread starts. With a heap per thread, memory would grow with the CPU count.
        clinux_forbid_new_privileges()
        mallopt(M_ARENA_MAX, 1)

        // The Swift runtime hangs if it cannot start a thread, so check that up front.
        let canStartThreads = startThread {}
        guard canStartThreads else { exit(with: CommandError(.failed, CommandPhrase.noThreads)) }

        let arguments = Array(commandLine.dropFirst())
        Task.detached { await runCommand(arguments) }

        // `clinux_block_signals` made the same check before `main`, and the two must agree.
        let isServing = arguments.first == "serve"
        if isServing {
            StopSignals.handle()
        }
        while true {
            pause()
        }
    }

    /// The program's name and arguments.
    ///
    /// Swift looks for them next to the environment, and finds none if a preloaded library such as libfaketime has
    /// moved that by calling `setenv`. The kernel has them too, each followed by a zero byte.
    private static var commandLine: [String] {
        guard CommandLine.arguments.isEmpty else { return CommandLine.arguments }
        let bytes = FileManager.default.contents(atPath: "/proc/self/cmdline") ?? Data()
        return bytes.dropLast().split(separator: 0, omittingEmptySubsequences: false).map { String(utf8: $0) }
    }

    private static func runCommand(_ arguments: [String]) async {
        do {
            var command = try Wxkeeper.parseAsRoot(arguments)
            if var asyncCommand = command as? any AsyncParsableCommand {
                try await asyncCommand.run()
            } else {
                try command.run()
            }
            _exit(0)
        } catch let exitCode as ExitCode {
            _exit(exitCode.rawValue)
        } catch {
            if let ownError = CommandError(describing: error) {
                ErrorDocument(ownError).printIfRequested(by: arguments)
                exit(with: ownError)
            }
            // Leave other errors to ArgumentParser. They include help requests, which it throws as errors.
            if let status = CommandError.Status(rawValue: Wxkeeper.exitCode(for: error).rawValue) {
                let failure = CommandError(status, translated: Wxkeeper.message(for: error))
                ErrorDocument(failure).printIfRequested(by: arguments)
            }
            Wxkeeper.exit(withError: error)
        }
    }

    private static func exit(with error: CommandError) -> Never {
        Terminal.error(error.message)
        _exit(error.status.rawValue)
    }
}
