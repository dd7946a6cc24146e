internal import ArgumentParser
internal import Foundation
internal import KeeperConfiguration
internal import Logging
internal import NIOCore

/// Runs one node in the foreground until it is told to go.
struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Run one node in the foreground.",
        discussion: """
            SIGTERM or SIGINT hands the lease over at once, serves on for node.drain and ends with 0; a second signal \
            ends at once. Ends with 78 if the configuration is wrong.

            Without a cluster section and WXKEEPER_REDIS, the node runs alone and keeps its tokens in node.state.
            """
    )

    @Option(name: .long, help: "The configuration file. Without it, the WXKEEPER_… variables alone are read.")
    var config: String?

    @Option(
        name: .long,
        help: ArgumentHelp(
            "How many threads serve callers, 1 to 64; by default one fewer than the processors, at most 4.",
            valueName: "n"))
    var eventLoops = Self.defaultEventLoops(processors: System.coreCount)
    private static let mostEventLoops = 64

    @Flag(
        name: .long,
        help: "Let debuggers, core dumps and backtraces see the node's memory, and with it its tokens and secrets.")
    var inspectable = false

    @OptionGroup var logs: LogOptions

    /// Capped, because each loop has buffers and a cache of its own.
    static func defaultEventLoops(processors: Int) -> Int { min(max(1, processors - 1), 4) }

    func validate() throws {
        guard (1...Self.mostEventLoops).contains(eventLoops) else {
            throw ValidationError("--event-loops is from 1 to \(Self.mostEventLoops)")
        }
    }

    func run() async throws {
        Memory.shareOneHeap()
        let isSecluded = inspectable || Seclusion.begin()
        // Counts until the first is asked for.
        NIOSingletons.groupLoopCountSuggestion = eventLoops
        // Before the first line of the log, which nobody may read; libcurl may write to a closed connection as well.
        signal(SIGPIPE, SIG_IGN)
        // By these some have a program open its log again; unheeded they would end it.
        for number in [SIGUSR1, SIGUSR2] { signal(number, SIG_IGN) }
        let outcome: ConfigurationReader.Outcome
        do {
            outcome = try ConfigurationFile.load(config)
        } catch {
            Console.error("\(error)")
            throw ExitStatus.configuration.exitCode
        }
        let node = outcome.configuration.node.id
        let writer = logs.writer(node: node)
        defer { writer.finish() }
        let logger = logs.logger(node: node, to: writer)
        if !isSecluded { logger.warning("the kernel does not let this process close its memory to others") }
        for warning in outcome.warnings { logger.warning("\(warning)") }
        do {
            let assembly = try Assembly(outcome.configuration, logger: logger) {
                [config] () throws(ConfigurationProblems) in try ConfigurationFile.load(config)
            }
            try await assembly.run()
        } catch let failure as CommandFailure {
            logger.critical("\(failure.message)")
            throw failure.status.exitCode
        } catch {
            logger.critical("the node ended: \(error)")
            throw ExitStatus.failed.exitCode
        }
    }
}
