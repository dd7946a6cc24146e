import ArgumentParser
import ClusterLab
import Glibc
import UnixSignals

@main
struct Lab: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "wxkeeper-lab",
        abstract: "Try wxkeeper out, and try to break it. Nothing here calls the real WeChat.",
        subcommands: [Demo.self, Simulate.self, Drills.self, Worlds.self]
    )
}

/// Prints a line at once, even into a pipe.
func say(_ text: String) {
    print(text)
    fflush(nil)
}

/// Runs `body`, or returns nil after Ctrl-C, SIGTERM or SIGHUP has cancelled it and it has cleaned up.
func untilInterrupted<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws -> Value? {
    let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
    return try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            for await _ in signals { break }
            return nil
        }
        defer { group.cancelAll() }
        return try await group.next() ?? nil
    }
}

/// Exits with 69 unless these programs, and those that every cluster needs, are installed.
func requirePrograms(_ names: [String]) throws {
    do {
        for name in ["wxkeeper", "redis-server", "redis-cli"] + names { _ = try Program.find(name) }
    } catch {
        let line = "Error: \(error)\n"
        unsafe write(STDERR_FILENO, line, line.utf8.count)
        throw ExitCode(69)
    }
}

/// Rejects a number on the command line that is out of range.
func require(_ option: String, _ value: Int, in range: ClosedRange<Int>) throws {
    guard range.contains(value) else {
        throw ValidationError("\(option) is \(value); expected \(range.lowerBound) to \(range.upperBound)")
    }
}
