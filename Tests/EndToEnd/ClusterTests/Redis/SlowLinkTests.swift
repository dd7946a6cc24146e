import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests a node whose commands reach Redis slowly, so that its heartbeats continue and its lease does not expire.
@Suite(.throttled) struct SlowLinkTests {
    /// Commands time out after 0.5 s, and each step of connecting after 1 s.
    @Test func `another node repairs a classic token if the leader's replies come too late`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(classic, .classic)]
            $0.relays = [.redis]
        } do: { cluster in
            try await expectRepairByAnotherNode(in: cluster, leaderRoundTrip: .milliseconds(700))
        }
    }

    /// With the generous lease, commands time out after 1 s, which is enough for one round trip but not for two.
    @Test func `another node repairs a classic token if the leader is too slow to wait for a replica`() async throws {
        try await withCluster {
            $0.apps = [LabApp(classic, .classic)]
            $0.relays = [.redis]
            $0.startsNodes = false
        } do: { cluster in
            _ = try await RedisServer(settings: ["replicaof 127.0.0.1 \(cluster.redis.port)"], in: cluster.sandbox)
            for node in cluster.nodes {
                try await giveOwnSentinel(to: node, in: cluster)
            }
            try await cluster.recover()

            try await expectRepairByAnotherNode(in: cluster, leaderRoundTrip: .milliseconds(600))
        }
    }

    @Test func `a node whose link is too slow says that the others are working`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(classic, .classic)]
            $0.relays = [.redis]
        } do: { cluster in
            let slowNode = try await cluster.follower()
            try slowNode.relay(.redis).slowDown(toRoundTrip: .milliseconds(700))

            try await eventually("the node shows one warning", every: .milliseconds(250)) {
                let status = try await slowNode.http.get("/status")
                let warningCount = status.text.ranges(of: "node-cannot-reach-redis").count
                return warningCount == 1 && status["summary"]?.hasSuffix("other nodes are working") == true
            }
        }
    }

    private func expectRepairByAnotherNode(in cluster: Cluster, leaderRoundTrip: Duration) async throws {
        let slowNode = try await cluster.leader()
        let followers = cluster.nodes.filter { $0 !== slowNode }
        try slowNode.relay(.redis).slowDown(toRoundTrip: leaderRoundTrip)

        let revoked = cluster.wechat.token(of: classic)
        cluster.wechat.revoke(classic)
        try await eventually("a report succeeds", every: .milliseconds(200)) {
            try await followers[0].http.report(revoked, of: classic).status == 200
        }

        try await cluster.token(of: classic, after: revoked)
        #expect(await !slowNode.isLeader)
    }

    /// Starts a sentinel that names the node's relay as the master, and has no quorum for a failover.
    private func giveOwnSentinel(to node: LabNode, in cluster: Cluster) async throws {
        let relayPort = try node.relay(.redis).port
        let settings = ["sentinel monitor \(node.name) 127.0.0.1 \(relayPort) 2"]
        let sentinel = try await RedisServer(["--sentinel"], settings: settings, in: cluster.sandbox)
        try node.configure(
            replacing: "redis://127.0.0.1:\(relayPort)",
            with: "redis+sentinel://127.0.0.1:\(sentinel.port)/\(node.name)"
        )
    }
}
