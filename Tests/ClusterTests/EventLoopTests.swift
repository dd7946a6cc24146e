import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// `serve --event-loops`.
    @Suite struct EventLoopTests {
        @Test(arguments: cases([2], [1]))
        func everyEventLoop_AnswersItsShare(of loops: Int) async throws {
            var plan = ClusterPlan(apps: [.init("wx-stable", .stable)])
            (plan.nodes, plan.eventLoops) = (1, loops)
            try await withCluster(plan, alone: true) { cluster in
                let node = cluster.nodes[0]
                let before = try ProcessTable.threadTimes(of: node.process.processID)
                try await withThrowingTaskGroup { group in
                    for connection in 0..<8 {
                        group.addTask {
                            try await Connection.open(to: node.port) { caller in
                                for number in 0..<200 {
                                    // None comes twice: each is parsed, and costs as much as any.
                                    let path = "/token?appid=wx-stable&number=\(connection)-\(number)"
                                    let answer = try await caller.ask(.get(path, key: cluster.secrets.shop))
                                    #expect(answer.status == 200)
                                }
                            }
                        }
                    }
                    try await group.waitForAll()
                }
                let used = try ProcessTable.threadTimes(of: node.process.processID).map { thread, time in
                    time - (before[thread] ?? .zero)
                }.sorted(by: >)
                // The others look after Redis and the lease.
                #expect(used[0] < used[loops - 1] * 2, "of two each answers half")
                #expect(used[loops] * 2 < used[loops - 1], "and nobody else does: \(used)")
            }
        }
    }
}
