import ArgumentParser
import ClusterLab
import Glibc
import SystemPackage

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
