import KeeperNode
import Testing

@testable import KeeperCore

@Suite struct OperateTests {
    private struct StepDown {
        let outcome: StepDownOutcome
        let status: Int
        var leader: String?
    }

    @Test func `a forced refresh needs the right, is recorded, and shows the token only to a reader`() async throws {
        let body = #"{"appid":"wx1"}"#
        let operatorOnly = TestConfiguration.client("ops", "apps: [wx1], can: [operate]")
        try await TestServer.with(TestConfiguration.standard + operatorOnly) { node in
            let watcher = try await node.post("/operate/refresh", body, key: "watcher-key")
            #expect(watcher.status == 403)

            let admin = try await node.post("/operate/refresh", body, key: "admin-key")
            #expect(admin["access_token"] == "token-wx1-new")

            let ops = try await node.post("/operate/refresh", body, key: "ops-key")
            #expect(ops["refreshed"] == "true")
            #expect(ops["access_token"] == nil)
            #expect(node.provider.with { $0.operators } == ["admin", "ops"])
        }
    }

    @Test func `a step-down says who leads`() async throws {
        let other = Member(name: NodeName("b"), incarnation: 2, address: "http://b:2130")
        let cases = [
            StepDown(outcome: .handedOver(to: other.name, 8, gap: .zero), status: 200, leader: "b"),
            StepDown(outcome: .notLeader(other, 7), status: 421, leader: "b"),
            StepDown(outcome: .noPeer, status: 409),
            StepDown(outcome: .timedOut, status: 504),
        ]
        try await TestServer.with { node in
            for expected in cases {
                node.provider.with { $0.stepDownOutcome = expected.outcome }
                let reply = try await node.post("/operate/step-down", key: "admin-key")
                #expect(reply.status == expected.status)
                #expect(reply["leader"] == expected.leader)
            }
        }
    }
}
