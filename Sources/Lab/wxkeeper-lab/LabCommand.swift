import ArgumentParser
import ClusterLab
import Glibc
import SystemPackage
import UnixSignals

@main
struct LabCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "wxkeeper-lab",
        abstract: "Demos and fault injection for wxkeeper. These commands never call the real WeChat.",
        subcommands: [DemoCommand.self, SimulateCommand.self, PushCommand.self, DrillCommand.self, WorldsCommand.self]
    )
}

/// Prints a line immediately, even when the output is a pipe.
func printAndFlush(_ text: String) {
    print(text)
    fflush(nil)
}

/// Runs `body`, canceling it on SIGINT, SIGTERM or SIGHUP.
///
/// If interrupted, waits for `body` to clean up and returns nil.
func untilInterrupted<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws -> Value? {
    let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
    return try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            await signals.waitForFirst()
            return nil
        }

        defer { group.cancelAll() }
        guard let firstResult = try await group.next() else { return nil }
        return firstResult
    }
}

/// Exits with status 69 if wxkeeper, Redis or any of the given programs is not installed.
func requirePrograms(_ names: [String]) throws {
    do {
        for name in ["wxkeeper", "redis-server", "redis-cli"] + names {
            _ = try Program.find(name)
        }
    } catch {
        // ArgumentParser can either print an error message or use a custom exit code, but not both.
        _ = try? FileDescriptor.standardError.writeAll("Error: \(error)\n".utf8)
        throw ExitCode(69)
    }
}

/// Throws if a numeric command-line option is out of range.
func require(_ option: String, _ value: Int, in range: ClosedRange<Int>) throws {
    guard range.contains(value) else {
        throw ValidationError("\(option) is \(value); expected \(range.lowerBound) to \(range.upperBound)")
    }
}

extension UnixSignalsSequence {
    /// Returns when one of the signals arrives, or when the task is canceled.
    func waitForFirst() async {
        for await _ in self {
            return
        }
    }
}
