import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests failures of nodes, mostly by running drills.
///
/// A drill keeps up its load however slow the machine is. Several at once can saturate a core, and the simulated WeChat
/// then reads requests long after the nodes have given up on them, which it reports as overlaps and extra rotations.
@Suite(.throttled, .serialized) struct FailoverTests {
    @Test func `killing the leader during a call causes one extra rotation`() async throws {
        try await expectDrillToPass("kill-leader-in-call")
    }

    @Test func `a partitioned leader is replaced over TLS`() async throws {
        try await expectDrillToPass("cut-leader", hasTLS: true)
    }

    @Test func `restoring an old backup does not bring back an invalid token`() async throws {
        try await expectDrillToPass("redis-restore")
    }

    @Test func `the token survives killing all nodes`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
        } do: { cluster in
            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.recover()

            #expect(cluster.wechat.calls.count(where: \.isForced) == 0)
            #expect(cluster.issuedTokens == 1)
        }
    }

    @Test(.enabled(if: isLongRun, "needs --long"))
    func `a flood of pipelined status requests does not cause a failover`() async throws {
        let connections = 400
        let totalBytes = 2_900_000
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = (1...50).map { LabApp("wx\($0)") }
        } do: { cluster in
            let leader = try await cluster.leader()
            let termsBefore = cluster.terms
            let request = "GET /status HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer \(cluster.plan.key)\r\n\r\n"
            let requests = String(repeating: request, count: totalBytes / connections / request.utf8.count)

            let script = try await ProcessResult(
                running: TestProgram.path("flood.sh"),
                ["\(leader.http.port)", "\(connections)"],
                input: requests
            )
            #expect(script.output.contains("200"))

            try await Task.sleep(for: .seconds(3))
            #expect(cluster.terms == termsBefore)
        }
    }
}
