import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct RedisPartitionTests {
    /// `withCluster` checks that no calls have overlapped.
    @Test func `a Redis Cluster master that is cut off with the leader causes no overlapping rotation`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.redis = .cluster
            $0.nodes = 2
            $0.apps = [LabApp(classic, .classic)]
            $0.overlap = .seconds(10)
            $0.startsNodes = false
        } do: { cluster in
            let redis = try #require(cluster.redisCluster)
            try await giveEachNodeItsOwnUser(cluster, in: redis)
            try await cluster.recover()

            let oldLeader = try await cluster.leader()
            try await isolateMaster(of: redis, with: oldLeader, in: cluster)
            let newLeader = try await cluster.leader(after: oldLeader)
            #expect(await oldLeader.isLeader, "each side has a leader")

            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(2)))
            async let refresh = newLeader.http.forceRefresh(classic) { cluster.wechat.hasTriggeredFault }
            try await eventually("the new leader's call is in flight") { cluster.wechat.hasTriggeredFault }

            let response = try await oldLeader.http.forceRefresh(classic)
            #expect(response.text.contains("no Redis replica is acknowledging writes"))
            _ = try await refresh
        }
    }

    /// Lets the test cut one node off from one server, by deleting its user there.
    private func giveEachNodeItsOwnUser(_ cluster: Cluster, in redis: RedisCluster) async throws {
        for node in cluster.nodes {
            try node.configure(replacing: "+cluster://", with: "+cluster://\(node.name):unused@")
            for server in redis.servers {
                try await server.runChecked("ACL SETUSER \(node.name) on nopass ~* &* +@all")
            }
        }
    }

    /// Simulates the worst partition, in which the old master never notices and keeps accepting writes.
    private func isolateMaster(of redis: RedisCluster, with leader: LabNode, in cluster: Cluster) async throws {
        let master = try await redis.master()
        try await master.runChecked("CONFIG SET cluster-require-full-coverage no")
        let others = redis.servers.filter { $0 !== master }
        try await cutClusterBus(between: master, and: others)
        for server in others {
            try await server.run("ACL", "DELUSER", leader.name)
        }
        for node in cluster.nodes where node !== leader {
            try await master.run("ACL", "DELUSER", node.name)
        }
        try await master.runChecked("ACL SETUSER default -psync -sync")
        try await master.run("CLIENT", "KILL", "TYPE", "replica")
        // This fails harmlessly if the replica has already been elected.
        try await redis.replicas(of: master)[0].run("CLUSTER", "FAILOVER", "TAKEOVER")
    }

    /// Makes the master forget the other servers, so that it ignores their messages.
    ///
    /// Since Redis 7.2, its pings and pongs would tell them to forget each other too. So it forgets them all at once,
    /// and stops responding to their pings.
    private func cutClusterBus(between master: RedisServer, and others: [RedisServer]) async throws {
        let pingPacketType = 0
        try await master.runChecked("DEBUG DROP-CLUSTER-PACKET-FILTER \(pingPacketType)")

        var transaction = "MULTI\n"
        for server in others {
            transaction += "CLUSTER FORGET \(try await server.clusterID)\n"
        }
        transaction += "EXEC\n"
        try await ProcessResult(running: "redis-cli", ["-p", "\(master.port)"], input: transaction).checked()
    }
}
