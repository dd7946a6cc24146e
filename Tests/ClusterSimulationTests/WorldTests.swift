import ClusterSimulation
import KeeperCore
import Testing

struct WorldTests {
    @Test(arguments: Trial.Kind.allCases) func worldsKeepEveryPromise(kind: Trial.Kind) {
        let outcomes = (1...400).map { (seed: $0, Trial(kind).run(seed: $0)) }
        for (seed, outcome) in outcomes { #expect(outcome.violation == nil, "seed \(seed)") }
        #expect(outcomes.reduce(0) { $0 + $1.1.rotations } > 1200, "idle worlds prove nothing")
    }

    @Test(arguments: Rule.allCases) func callsOverlapWithoutAnyOneRule(rule: Rule) {
        let trial = Trial(.ordinary, without: rule)
        #expect((1...5000).contains { trial.run(seed: $0).violation?.text.hasSuffix("overlap") == true })
    }

    @Test(arguments: [77791, 109_174, 143_081]) func theAnswerToAnOrderTakesNoNodeBackToAnOlderToken(seed: UInt64) {
        #expect(Trial(.harsh).run(seed: seed).violation == nil)
    }

    @Test func aSeedAlwaysGivesTheSameWorld() {
        var (first, second): ([String], [String]) = ([], [])
        _ = Trial(.harsh).run(seed: 7) { first.append($0) }
        _ = Trial(.harsh).run(seed: 7) { second.append($0) }
        #expect(first.count > 100 && first == second)
    }
}
