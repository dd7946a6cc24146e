import ClusterObservation
import Foundation
import LocalCluster
import Subprocess
import Testing
import WeChatSimulator

extension ClusterTests {
    /// What stands in the audits of several nodes about one request.
    @Suite struct AuditTrailTests {
        private struct Line: Decodable {
            var node: String
            var what: String
            var outcome: String
            var client: String?
            var peer: String?
            var app: String?
            var reported: String?
            var token: String?
            var request: String?
        }

        /// Somebody without a key is refused at the same path before.
        private static func isReport(_ line: Line) -> Bool { line.what == "/token/refresh" && line.client != nil }

        /// Nothing as long as the node has told nothing.
        private func text(of node: ClusterNode, in cluster: Cluster) -> String {
            (try? String(contentsOfFile: "\(cluster.folder.path)/\(node.name).audit", encoding: .utf8)) ?? ""
        }

        private func lines(of node: ClusterNode, in cluster: Cluster) throws -> [Line] {
            try text(of: node, in: cluster).split(separator: "\n").map {
                try JSONDecoder().decode(Line.self, from: Data($0.utf8))
            }
        }

        @Test func forwardedRefresh_HasOneName_InTheAuditsOfBothNodes() async throws {
            var plan = ClusterPlan.quickToStart
            plan.isAudited = true
            try await withCluster(plan) { cluster in
                let app = plan.apps[0]
                let leader = try await cluster.awaitLeader()
                let follower = try #require(cluster.nodes.first { $0 !== leader })
                let old = try await cluster.token(of: app, from: follower.port)
                try cluster.wechat.revoke(app.id, line: app.line)
                let answer = try await cluster.refresh(app, reporting: old, at: follower.port)
                #expect(answer.status == 200 && answer.fields.refreshed == true)
                try await eventually("both have told") {
                    try lines(of: follower, in: cluster).contains(where: Self.isReport)
                        && lines(of: leader, in: cluster).contains { $0.what == "/internal/refresh" }
                }
                let asked = try #require(try lines(of: follower, in: cluster).first(where: Self.isReport))
                let passedOn = try #require(try lines(of: leader, in: cluster).first { $0.what == "/internal/refresh" })
                #expect(asked.client == "shop" && asked.app == app.id && asked.outcome == "done", "\(asked)")
                #expect(passedOn.peer == follower.name && passedOn.request == asked.request, "\(passedOn)")
                #expect(passedOn.reported == asked.reported && passedOn.token == asked.token)
                #expect(asked.request != nil && asked.reported != nil && asked.token != nil)

                try leader.send(.terminalClosed)
                try await eventually("the leader has read its configuration again") {
                    try lines(of: leader, in: cluster).contains { $0.what == "reload" }
                }
                #expect(try lines(of: leader, in: cluster).contains { $0.what == "takeover" })
            }
        }
    }
}
