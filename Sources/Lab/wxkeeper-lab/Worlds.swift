import ArgumentParser
import ClusterSimulation
import KeeperCore

struct Worlds: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run the production core in simulated worlds full of faults.",
        discussion: "Exits with 1 if a world breaks a promise, and names its seed."
    )

    @Argument(help: "The number of worlds.") var count: UInt32 = 1000
    @Option(help: "The first world's seed.") var seed: UInt32 = 1
    @Option(help: "The kind of world.") var kind = Trial.Kind.ordinary
    @Option(help: ArgumentHelp("Take one rule out; worlds must then break.", valueName: "rule")) var without: Rule?
    @Flag(help: "List the rules.") var listRules = false
    @Flag(help: "Run only the first world, and print every fault and action.") var trace = false

    func run() async throws {
        guard !listRules else { return print(Rule.allValueStrings.joined(separator: "\n")) }
        let trial = Trial(kind, without: without)
        let seeds = UInt64(seed)..<UInt64(seed) + (trace ? 1 : UInt64(count))
        var (broken, faults, rotations) = (0, 0, 0)
        await withTaskGroup { group in
            for first in stride(from: seeds.lowerBound, to: seeds.upperBound, by: 250) {
                group.addTask {
                    seeds[first...].prefix(250).map { ($0, trial.run(seed: $0, trace: trace ? { print($0) } : nil)) }
                }
            }
            for await outcomes in group {
                for (seed, outcome) in outcomes {
                    faults += outcome.faults
                    rotations += outcome.rotations
                    guard let violation = outcome.violation else { continue }
                    broken += 1
                    if broken <= 10 { print("seed \(seed), after \(Int(violation.time)) s: \(violation.text)") }
                }
            }
        }
        print("\(seeds.count) worlds (\(kind)), \(faults) faults, \(rotations) rotations: \(broken) broken")
        if broken > 0 { throw ExitCode.failure }
    }
}

extension Trial.Kind: ExpressibleByArgument {}
extension Rule: ExpressibleByArgument {}
