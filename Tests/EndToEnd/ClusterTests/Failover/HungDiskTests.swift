import CurlClient
import FoundationEssentials
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests nodes whose disk stops responding, and later carries out the writes that have timed out.
@Suite(.throttled) struct HungDiskTests {
    private static let libraries = ["stall_sync.c", "stall_changes.c"]

    // MARK: In a cluster

    @Test(arguments: libraries)
    func `a node starts and serves tokens while its disk hangs, and takes changes once it is back`(
        library: String
    ) async throws {
        try await withTwoNodes(library) { cluster, disk in
            let node = try await cluster.follower()
            try await node.stop()
            try disk.hang()

            try await node.start(environment: disk.environment)

            #expect(await node.http.token(of: stable) == cluster.wechat.token(of: stable))
            try await node.process?.waitFor("state-\(node.name) is not responding")
            try await eventually(node.http, shows: "because it cannot save them")

            try disk.recover()

            let admin = node.http.using(key: cluster.plan.adminKey)
            try await eventually(admin, shows: #""accepts_changes":true"#)
            try await admin.run("client", "revoke", "caller").checked()
        }
    }

    @Test(arguments: libraries)
    func `a leader whose disk hangs releases the lease and exits`(library: String) async throws {
        try await withTwoNodes(library) { cluster, disk in
            let leader = try await cluster.leader()
            try disk.hang()

            try await leader.stop()

            let successor = try await cluster.leader(after: leader)
            try await eventually(successor.http, shows: "released", at: "/history")
            #expect(leader.log.contains("code=rotation-not-saved"))
        }
    }

    // MARK: On a single node

    @Test func `a single node keeps its token while its disk hangs, and after a restart`() async throws {
        try await withSingleNode { cluster, node, disk in
            let token = try await cluster.token(of: classic)
            try disk.hang()

            #expect(try await node.http.forceRefresh(classic).status != 200)
            #expect(await node.http.token(of: classic) == token)
            try await node.stop()

            #expect(node.log.contains("code=state-not-closed"))
            #expect(cluster.issuedTokens == 1)
            try disk.recover()
            try await node.start()
            try await cluster.token(of: classic)
        }
    }

    @Test func `a single node that stops before it can save a new token ends up with a valid one`() async throws {
        try await withSingleNode { cluster, node, disk in
            let old = try await cluster.token(of: classic)
            try await rotateToken(at: node, of: cluster, hanging: disk)

            try await node.stop()
            try disk.recover()
            try await node.start()

            try await cluster.token(of: classic, after: old)
        }
    }

    @Test func `a token whose write has timed out is kept when the disk comes back`() async throws {
        try await withSingleNode { cluster, node, disk in
            try await rotateToken(at: node, of: cluster, hanging: disk)
            try await node.process?.waitFor("code=disk-slow")

            try disk.recover()
            try await node.stop()
            try await node.start()

            try await cluster.token(of: classic)
            #expect(cluster.issuedTokens == 2)
        }
    }

    // MARK: Support

    private struct Disk {
        let trigger: String
        let environment: [String: String]

        init(_ library: String, in sandbox: Sandbox) async throws {
            trigger = sandbox.path + "/trigger"
            environment = ["LD_PRELOAD": try await sandbox.compileLibrary(library), "TRIGGER": trigger]
        }

        func hang() throws { try Data().write(to: URL(filePath: trigger)) }

        func recover() throws { try FileManager.default.removeItem(atPath: trigger) }
    }

    /// Forces a refresh, and makes the disk hang after WeChat has issued the token, but before the node has it.
    private func rotateToken(at node: LabNode, of cluster: Cluster, hanging disk: Disk) async throws {
        cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayAfter: .seconds(2)))
        async let response = node.http.forceRefresh(classic) { cluster.wechat.hasTriggeredFault }
        try await eventually("the call is in flight") { cluster.issuedTokens == 2 }
        try disk.hang()
        _ = try await response
    }

    private func withTwoNodes(_ library: String, _ body: (Cluster, Disk) async throws -> Void) async throws {
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
        } do: { cluster in
            let disk = try await Disk(library, in: cluster.sandbox)
            try await cluster.startNodes(environment: disk.environment)
            try await cluster.recover()
            try await body(cluster, disk)
        }
    }

    private func withSingleNode(_ body: (Cluster, LabNode, Disk) async throws -> Void) async throws {
        try await withCluster {
            $0.nodes = 1
            $0.isSingleNode = true
            $0.apps = [LabApp(classic, .classic)]
            $0.overlap = .seconds(20)
            $0.startsNodes = false
        } do: { cluster in
            let disk = try await Disk("stall_sync.c", in: cluster.sandbox)
            try await cluster.startNodes(environment: disk.environment)
            try await cluster.recover()
            try await body(cluster, cluster.nodes[0], disk)
        }
    }
}
