import ArgumentParser
import ClusterSimulation
import KeeperCore

struct WorldsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "worlds",
        abstract: "Run the core logic in seeded simulations (\"worlds\") with random faults.",
        discussion: "If a world violates a guarantee, prints its seed and exits with status 1."
    )

    /// The combined results of one or more worlds.
    private struct Totals {
        var faults = 0
        var rotations = 0
        /// One line for each world that violated a guarantee.
        var violations: [String] = []
    }

    private static let worldsPerTask = 250
    private static let maxPrintedViolations = 10

    @Argument(help: "The number of simulations to run.")
    var count: UInt32 = 1000

    @Option(help: "The first world's seed.")
    var seed: UInt32 = 1

    @Option(help: "The fault profile.")
    var kind = Trial.Kind.ordinary

    @Option(help: ArgumentHelp("Disable a protocol rule. Some worlds should then fail.", valueName: "rule"))
    var without: Rule?

    @Flag(help: "List the rules that --without accepts.")
    var listRules = false

    @Flag(help: "Run only the first world, and print every fault and action.")
    var trace = false

    func run() async throws {
        if listRules {
            print(Rule.allValueStrings.joined(separator: "\n"))
            return
        }

        let firstSeed = UInt64(seed)
        let worlds = trace ? 1 : UInt64(count)
        let totals = await runInParallel(seeds: firstSeed..<firstSeed + worlds)

        let broken = totals.violations.count
        print("\(worlds) worlds (\(kind)), \(totals.faults) faults, \(totals.rotations) rotations: \(broken) broken")
        if broken > 0 { throw ExitCode.failure }
    }

    /// Prints the first violations as soon as they are found, since a large sweep takes a long time.
    private func runInParallel(seeds: Range<UInt64>) async -> Totals {
        await withTaskGroup(of: Totals.self) { group in
            for first in stride(from: seeds.lowerBound, to: seeds.upperBound, by: Self.worldsPerTask) {
                group.addTask { runSequentially(seeds: seeds[first...].prefix(Self.worldsPerTask)) }
            }

            var totals = Totals()
            for await batch in group {
                totals.faults += batch.faults
                totals.rotations += batch.rotations
                for violation in batch.violations {
                    totals.violations.append(violation)
                    if totals.violations.count <= Self.maxPrintedViolations {
                        printAndFlush(violation)
                    }
                }
            }
            return totals
        }
    }

    private func runSequentially(seeds: Range<UInt64>) -> Totals {
        let trial = Trial(kind, without: without)
        var totals = Totals()
        for seed in seeds {
            let outcome = trial.run(seed: seed, trace: trace ? { print($0) } : nil)
            totals.faults += outcome.faults
            totals.rotations += outcome.rotations
            if let violation = outcome.violation {
                totals.violations.append("seed \(seed), after \(Int(violation.time)) s: \(violation.text)")
            }
        }
        return totals
    }
}

extension Trial.Kind: ExpressibleByArgument {}
extension Rule: ExpressibleByArgument {}
