import ClusterObservation
import Foundation
import LocalCluster
import Subprocess
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Apps that come and go without a restart.
    @Suite struct ReloadTests {
        private let shop = ClusterPlan.App("wx-shop", .stable)
        private let newcomer = ClusterPlan.App("wx-new", .classic)

        @Test func newAppsAndBadFiles_AreNoticedByNobodyElse() async throws {
            try await withCluster(ClusterPlan(apps: [shop])) { cluster in
                _ = try await cluster.awaitLeader()
                let (verdict, _) = try await cluster.trial("apps come and go") { _ in
                    try cluster.wechat.add(newcomer.simulated)
                    try await cluster.write([shop, newcomer])
                    // Both ways of telling a node.
                    for node in cluster.nodes.dropFirst() { try node.send(.terminalClosed) }
                    let reply = try await cluster.operate("reload", [:], at: cluster.nodes[0].port)
                    #expect(reply.status == 200 && reply.body.contains(#""added":["wx-new"]"#), "\(reply.body)")
                    try await eventually("every node serves the new app", every: .milliseconds(100)) {
                        var tokens: Set<String?> = []
                        for node in cluster.nodes {
                            let path = "/token?appid=wx-new"
                            tokens.insert(try await ask(node.port, .get(path, key: cluster.secrets.shop)).token)
                        }
                        return tokens.count == 1 && tokens.first != .some(nil)
                    }

                    try await expectRefusals(of: cluster.nodes[0], in: cluster)
                    #expect(try await !cluster.token(of: newcomer, from: cluster.nodes[0].port).isEmpty)

                    try await cluster.write([shop])
                    for node in cluster.nodes {
                        let reply = try await cluster.operate("reload", [:], at: node.port)
                        #expect(reply.body.contains(#""removed":["wx-new"]"#), "\(reply.body)")
                        let gone = try await ask(
                            node.port, .get("/token?appid=wx-new", key: cluster.secrets.shop))
                        #expect(gone.status == 404)
                    }
                }
                #expect(verdict.reads > 0 && verdict.failedReads == 0 && verdict.failedRefreshes == 0, "\(verdict)")
                #expect(verdict.terms == 0)
                #expect(verdict.issues == 1, "the first token of the new app")
            }
        }

        /// A file that is cut off, and one with a mistake in it.
        private func expectRefusals(of node: ClusterNode, in cluster: Cluster) async throws {
            let name = "\(node.name).yaml"
            let whole = try String(contentsOfFile: "\(cluster.folder.path)/\(name)", encoding: .utf8)
            let half = String(whole.prefix(upTo: try #require(whole.firstRange(of: "clients:")).lowerBound))
            for (text, complaint) in [
                (half, "clients: found none"), ("apps: [{ appid: wx-shop, api: fastest }]", "apps[0].api"),
            ] {
                try cluster.folder.write(text, to: name)
                let reply = try await cluster.operate("reload", [:], at: node.port)
                #expect(reply.status == 422 && reply.body.contains(complaint), "\(reply.body)")
            }
        }
    }
}
