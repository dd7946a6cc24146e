import ArgumentParser
import Basics
import CLinux
import Glibc

/// Prepares the process and runs the command in a task, which leaves the main thread free for `StopSignals`.
///
/// Commands end with `_exit`, because exit handlers would tear down OpenSSL under the threads that still use it. Only
/// the help and mistakes on the command line end with ArgumentParser's `exit`, before there are such threads.
@main
enum EntryPoint {
    static func main() {
        // Both must come before the second thread. A heap per thread would make memory grow with the processors.
        clinux_forbid_new_privileges()
        mallopt(M_ARENA_MAX, 1)

        // Swift's runtime waits forever for a thread that it cannot start, so we try one first.
        let canStartThreads = startThread {}
        guard canStartThreads else { exit(with: CommandError(.failed, CommandPhrase.noThreads)) }

        Task.detached { await runCommand() }

        // `clinux_block_signals` has made the same test before `main`; the two must agree.
        let isServing = CommandLine.arguments.dropFirst().first == "serve"
        if isServing {
            StopSignals.handle()
        }
        while true {
            pause()
        }
    }

    private static func runCommand() async {
        do {
            var command = try Wxkeeper.parseAsRoot()
            if var asyncCommand = command as? any AsyncParsableCommand {
                try await asyncCommand.run()
            } else {
                try command.run()
            }
            _exit(0)
        } catch let exitCode as ExitCode {
            _exit(exitCode.rawValue)
        } catch {
            // ArgumentParser words the other errors, and prints the help, which it also throws.
            guard let ownError = CommandError(describing: error) else { Wxkeeper.exit(withError: error) }
            exit(with: ownError)
        }
    }

    private static func exit(with error: CommandError) -> Never {
        Terminal.error(error.message)
        _exit(error.status.rawValue)
    }
}
