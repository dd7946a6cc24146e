import ClusterSimulation
import KeeperCore
import TestSupport
import Testing

@Suite(.exclusive) struct WorldTests {
    @Test(arguments: Trial.Kind.allCases)
    func `random simulations violate no invariant`(kind: Trial.Kind) {
        var rotations = 0
        for seed in UInt64(1)...200 {
            let outcome = Trial(kind).run(seed: seed)
            #expect(outcome.violation == nil, "seed \(seed)")
            rotations += outcome.rotations
        }
        // A `links` world only fetches its token and repairs it once.
        let minRotations = kind == .links ? 300 : 600
        #expect(rotations > minRotations, "too few rotations to exercise the invariants")
    }

    @Test(arguments: Rule.allCases.filter { $0 != .deferToBetterPeers && $0 != .takeTurns })
    func `calls overlap if any one rule is disabled`(rule: Rule) {
        let trial = Trial(.ordinary, without: rule)
        let findsOverlap = (UInt64(1)...5000).contains { seed in
            let violation = trial.run(seed: seed).violation
            return violation?.text.hasSuffix("overlap") == true
        }
        #expect(findsOverlap)
    }

    @Test func `requests keep failing if a degraded node stays ready`() {
        let trial = Trial(.ordinary, without: .deferToBetterPeers)
        let findsFailure = (UInt64(1)...200).contains { seed in
            trial.run(seed: seed).violation?.text.hasSuffix("behind the readyOnly balancer") == true
        }
        #expect(findsFailure)
    }

    @Test func `tokens are lost if the nodes do not take turns`() {
        let trial = Trial(.fetches, without: .takeTurns)
        #expect((UInt64(1)...20).contains { trial.run(seed: $0).violation != nil })
    }

    @Test func `the same seed always produces the same trace`() {
        let first = trace(seed: 7)
        let second = trace(seed: 7)
        #expect(first.count > 100)
        #expect(first == second)
    }

    private func trace(seed: UInt64) -> [String] {
        var lines: [String] = []
        _ = Trial(.harsh).run(seed: seed) { lines.append($0) }
        return lines
    }
}
