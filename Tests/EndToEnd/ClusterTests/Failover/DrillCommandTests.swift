import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests `wxkeeper drill`.
@Suite(.throttled) struct DrillCommandTests {
    private struct Counts: Decodable, Equatable {
        let failed: Int
        let takeovers: Int
        let rotations: Int
    }

    @Test func `the drill passes through the shipped balancers without a new token`() async throws {
        let key = "the-key-of-the-drill"
        try await withCluster {
            $0.apps.append(LabApp(classic, .classic))
            $0.balancers = Balancer.installed
            $0.clients = ["{ id: drill, key: { value: \(key) }, apps: all, can: [read, observe, operate] }"]
        } do: { cluster in
            let node = cluster.nodes[0].http
            let before = await [node.token(of: stable), node.token(of: classic)]
            try await cluster.waitForHeartbeats()
            // For a moment after a reload, the heartbeats still say that the nodes differ.
            for node in cluster.nodes {
                try node.configure(replacing: "can: [call, login]", with: "can: [call]")
                try await ProcessResult(running: "wxkeeper", ["reload", "--config", node.file]).checked()
            }
            for front in cluster.fronts {
                let output = try await front.using(key: key).run("drill", "--json").checked()

                #expect(try JSON.decode(from: output.utf8) == Counts(failed: 0, takeovers: 3, rotations: 0))
            }
            #expect(await [node.token(of: stable), node.token(of: classic)] == before)
        }
    }

    @Test func `a drill needs all apps`() async throws {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            try await cluster.waitForHeartbeats()
            let key = try await cluster.addClient("team", "--apps", stable, "--can", "read,observe,operate")

            let drill = try await cluster.front.using(key: key).run("drill")

            #expect(drill.terminationStatus != .exited(0) && drill.errors.contains("apps: all"))
        }
    }

    @Test func `a drill that only watches blames a balancer without health checks or retries`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
        } do: { cluster in
            let front = try await startNaiveBalancer(for: cluster)
            let drill = try await cluster.sandbox.start(
                "wxkeeper",
                ["drill", "--watch", "1h"],
                environment: front.variables
            )
            try await drill.waitFor("is the leader")

            try await cluster.leader().kill()
            try await drill.waitFor("took over")
            try await drill.waitFor("reads began to fail")
            drill.send(.interrupt)

            #expect(try await drill.ended() == .exited(1))
            #expect(
                drill.output.contains(/reads failed .* the load balancer returned HTTP 503.* health checks .* retry/)
            )
        }
    }

    @Test func `the leader does not step down if reports could not reach its successor`() async throws {
        try await withCluster {
            $0.nodes = 2
            $0.relays = [.peers]
        } do: { cluster in
            let leader = try await cluster.leader()
            let follower = try await cluster.follower()
            try await eventually(leader.http, shows: #""name":"\#(follower.name)""#)
            try follower.relay(.peers).cut(.refused)

            let drill = try await leader.http.run("drill")

            #expect(drill.terminationStatus == .exited(1))
            #expect((drill.output + drill.errors).contains("cannot reach node \(follower.name) at http://127.0.0.1:"))
            #expect(await leader.isLeader)
        }
    }

    @Test(arguments: StandbyFault.allCases)
    func `the drill names a standby that cannot fetch, and passes after the repair`(fault: StandbyFault) async throws {
        try await withCluster {
            $0.apps.append(LabApp(classic, .classic))
        } do: { cluster in
            let standby = try await cluster.follower()
            let issuedBefore = cluster.wechat.calls.count(where: \.isRotating)
            try await cluster.waitForHeartbeats()
            try await eventually(cluster.front, shows: "`wxkeeper drill`")

            try await fault.set(true, on: standby, in: cluster)
            let failed = try await cluster.front.run("drill")
            #expect(failed.terminationStatus == .exited(1))
            #expect(failed.output.contains("node \(standby.name) cannot fetch the token of \(classic): "))
            #expect(failed.output.contains(fault.cause))

            try await fault.set(false, on: standby, in: cluster)
            try await eventually("the nodes are healthy again", every: .milliseconds(500)) {
                try await cluster.front.run("status").output.contains("verything is working")
            }
            try await cluster.front.run("drill").checked()
            #expect(try await !cluster.front.get("/status").text.contains("wxkeeper drill"))
            #expect(cluster.wechat.calls.count(where: \.isRotating) == issuedBefore)
        }
    }

    private func startNaiveBalancer(for cluster: Cluster) async throws -> LabClient {
        var front = cluster.front
        front.port = try cluster.sandbox.port()
        let servers = cluster.nodes.map { "server \($0.name) 127.0.0.1:\($0.http.port)\n" }
        let configuration = """
            global
                maxconn 200
            listen naive
                mode http
                bind 127.0.0.1:\(front.port)
                retries 0
            \(servers.joined())
            """
        let file = try cluster.sandbox.write(configuration, to: "naive.cfg")
        let balancer = try await cluster.sandbox.start("haproxy", ["-db", "-f", file])
        try await balancer.waitUntil("HAProxy is listening") { await front.isOK("/livez") }
        return front
    }
}

/// Something that keeps only one node from fetching.
enum StandbyFault: CaseIterable {
    case allowList, wrongSecret

    fileprivate var cause: String { self == .allowList ? "40164" : "40125" }

    fileprivate func set(_ isPresent: Bool, on node: LabNode, in cluster: Cluster) async throws {
        switch self {
        case .allowList where isPresent:
            cluster.wechat.arm(SimulatedFault(.error(40164), endpoint: .stableToken, node: node.name))
        case .allowList:
            cluster.wechat.clearFaults()
        case .wrongSecret:
            let right = cluster.plan.apps[1].secret
            let wrong = String(repeating: "ab", count: 16)
            if isPresent {
                try node.configure(replacing: right, with: wrong)
            } else {
                try node.configure(replacing: wrong, with: right)
            }
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", node.file]).checked()
        }
    }
}
