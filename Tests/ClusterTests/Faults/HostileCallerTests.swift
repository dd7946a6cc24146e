import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// What hostile callers can cost a node.
    @Suite struct HostileCallerTests {
        private static let connections = 400
        /// One answer for each connection, of the forty that it asks for.
        ///
        /// A connection itself takes most of it here: 50 KB in a debug build.
        private static let mostMemory = connections * 68_000

        @Test func megabytesOfPipelinedStatusRequests_DoNotCostTheLease() async throws {
            let plan = ClusterPlan(apps: (0..<200).map { .init("wx-\($0)", .stable) })
            try await withCluster(plan, alone: true) { cluster in
                let (leader, checker) = (try await cluster.awaitLeader(), Checker(cluster))
                let request =
                    "GET /status HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer \(cluster.secrets.operate)\r\n\r\n"
                let requests = String(repeating: request, count: 2_900_000 / 800 / request.utf8.count)
                // 800 connections send their share, and leave after three seconds.
                let script = """
                    IFS= read -rd '' requests <"$2"
                    for i in $(seq 800); do exec {socket}<>"$1"; sockets+=($socket); done
                    for socket in ${sockets[@]}; do printf %s "$requests" >&$socket; done
                    sleep 3
                    timeout 30 head -1 <&${sockets[0]} | grep -q '200 OK'
                    """
                let path = try cluster.folder.write(requests, to: "requests")
                let flood = try await Finished(
                    running: "bash", ["-c", script, "bash", "/dev/tcp/127.0.0.1/\(leader.port)", path])
                #expect(flood.ending == .exited(0), "some were answered: \(flood.errors)")
                try await hold("a starved lease would run out", for: .seconds(3))
                #expect(checker.terms == 0)
                #expect(await leader.status("/leader", within: .seconds(20)) == 200)
            }
        }

        /// Each asks forty times for the longest answer there is, which would be a gigabyte, and takes none.
        @Test func callersWhoTakeNoAnswers_CostNoMemory_AndNobodyElsesReads() async throws {
            try await withCluster(.quickToStart, alone: true) { cluster in
                let node = cluster.nodes[0]
                let app = cluster.plan.apps[0]
                let process = try node.process.processID
                let before = try ProcessTable.memory(of: process).own
                let crowd = try await cluster.crowd(at: node, of: Self.connections)
                try await eventually("they have asked: \(crowd.output)") { crowd.output.contains("asked") }
                for _ in 0..<100 { #expect(try await cluster.read(app, from: node.port).status == 200) }
                let more = try ProcessTable.memory(of: process).own - before
                print("unread_connections=\(Self.connections) more_memory_kb=\(more / 1024)")
                #expect(more < Self.mostMemory)
                #expect(crowd.ending == nil, "the crowd has to last as long as the test")
            }
        }
    }
}

extension Cluster {
    /// Opens connections that ask and never read.
    fileprivate func crowd(at node: ClusterNode, of count: Int) async throws -> Child {
        let script = """
            request=$(printf 'GET /openapi.yaml HTTP/1.1\\r\\nHost: n\\r\\n\\r\\n.')
            for i in $(seq 40); do requests=$requests${request%.}; done
            for i in $(seq $2); do
                exec {descriptor}<>"/dev/tcp/\(Place.loopback)/$1"
                printf %s "$requests" >&$descriptor
            done
            echo asked
            sleep 300
            """
        return try await children.start(
            "/bin/bash", ["-c", script, "bash", "\(node.port)", "\(count)"], name: "crowd")
    }
}
