import TestSupport
import Testing

/// Tests that require recovery within 20 seconds, which run in the `storm` group of run-tests.sh.
///
/// They must not run beside other clusters. On a saturated core, the simulated WeChat responds so slowly that the
/// healthy nodes become degraded too.
@Suite(.exclusive, .serialized) struct StormTests {
    @Test func `every guarantee holds in a one-minute storm`() async throws {
        try await Sandbox.with { sandbox in
            let storm = try await ProcessResult(
                running: "wxkeeper-lab",
                ["drill", "storm", "--seed", "1", "--duration", "1m", "--long-timeouts", "--logs", sandbox.path],
                environment: program,
                within: .seconds(600)
            )

            #expect(storm.terminationStatus == .exited(0), "\(storm.output)\(storm.errors)")
            print(try readFile(sandbox.path + "/storm-1.log"))
        }
    }

    @Test func `a node that cannot reach WeChat stops getting calls and logins`() async throws {
        try await expectDrillToPass("wechat-refused")
    }

    /// Forwards `WXKEEPER_PROGRAM`, because child processes do not inherit the environment.
    private var program: [String: String] {
        get throws { ["WXKEEPER_PROGRAM": try Program.find("wxkeeper")] }
    }
}

@Suite struct StormScheduleTests {
    @Test func `the seed determines the faults`() {
        #expect(rounds(seed: 1) == rounds(seed: 1))
        #expect(rounds(seed: 1) != rounds(seed: 2))
    }

    @Test func `every round leaves one node running and spaces out node faults`() {
        for round in rounds(seed: 1, count: 1000) {
            let faults = round.filter { step in
                guard case .node(_, let action) = step.action else { return false }
                return action != .start && action != .wake
            }
            #expect((1...2).contains(faults.count))
            for (first, second) in zip(faults, faults.dropFirst()) {
                #expect(second.offset - first.offset >= StormSchedule.minNodeFaultSpacing)
            }
        }
    }

    @Test func `every impairment occurs in the first twelve rounds`() {
        var schedule = StormSchedule(seed: 1, redis: .single)
        var missing: [Impairment] = [
            .redis(.dropped), .redis(.refused), .wechat(.dropped), .wechat(.refused), .address, .disk,
        ]
        let steps = (1...12).flatMap { _ in schedule.nextRound() }
        for case .impair(_, let impairment) in steps.map(\.action) {
            missing.removeAll { $0 == impairment }
        }
        #expect(missing == [])
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `every Redis fault occurs in the first nine rounds`(seed: UInt64) {
        let actions = rounds(seed: seed, count: 9).joined().map(\.action)
        let faults: [StormSchedule.RedisAction] = [
            .restart(.intact), .restart(.empty), .restart(.snapshot), .flush, .fill, .killMaster, .manualFailover,
        ]
        #expect(faults.filter { !actions.contains(.redis($0)) } == [])
    }

    @Test func `the shortest storm on Redis Cluster kills masters and reshards`() {
        var schedule = StormSchedule(seed: 1, redis: .cluster)
        var actions: [StormSchedule.Action] = []
        while schedule.hasRequiredRounds {
            actions += schedule.nextRound().map(\.action)
        }
        #expect(actions.count { $0 == .redis(.killMaster) } == 2)
        #expect(actions.contains(.redis(.finishResharding)))
    }

    private func rounds(seed: UInt64, count: Int = 10) -> [[StormSchedule.Step]] {
        var schedule = StormSchedule(seed: seed, redis: .sentinel)
        return (0..<count).map { _ in schedule.nextRound() }
    }
}
