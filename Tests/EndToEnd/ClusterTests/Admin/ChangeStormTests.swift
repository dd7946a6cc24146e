import TestSupport
import Testing

/// Two operators change clients concurrently while nodes are killed and Redis is flushed or restored from a backup.
///
/// Unlike in the storm drill, the operators never pause. At the end, all nodes are killed and Redis is flushed.
@Suite(.throttled) struct ChangeStormTests {
    private let changeCount = isLongRun ? 1000 : 160

    @Test func `no acknowledged change is lost, and all nodes converge`() async throws {
        try await withCluster { cluster in
            let load = try await ChangeLoad(cluster)

            async let first: Void = operate(as: .reads, load)
            async let second: Void = operate(as: .calls, load)
            try await injectFaults(into: cluster, load)
            _ = await (first, second)
            #expect(try await load.lostChanges() == [])

            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.redis.run("FLUSHALL")
            try await cluster.recover()
            #expect(try await load.lostChanges() == [])
        }
    }

    private func operate(as actor: ChangeLoad.Operator, _ load: ChangeLoad) async {
        for round in 1... {
            guard load.acknowledgedCount < changeCount, !Task.isCancelled else { return }
            await load.operate(as: actor, round: round)
        }
    }

    /// Injects a fault after every twenty changes.
    private func injectFaults(into cluster: Cluster, _ load: ChangeLoad) async throws {
        for step in 1..<changeCount / 20 {
            try await eventually("more changes succeed") { load.acknowledgedCount >= step * 20 }
            let node = cluster.nodes[step % cluster.nodes.count]

            switch step % 4 {
            case 1:
                try await cluster.redis.run("SAVE")
                await node.kill()
                try await node.start()
            case 2:
                try await cluster.redis.run("FLUSHALL")
            case 3:
                await cluster.redis.stop()
                try await cluster.redis.start()
            default:
                // The node misses some changes, and Redis no longer has them when it returns.
                await node.kill()
                try await eventually("more changes succeed") { load.acknowledgedCount >= step * 20 + 10 }
                try await cluster.redis.run("FLUSHALL")
                try await node.start()
            }
        }
    }
}
