import KeeperRegistry
import TestSupport
import Testing

@testable import KeeperCore
@testable import ServerFixtures

@Suite(.throttled) struct OperateTests {
    private struct StepDown {
        let outcome: StepDownOutcome
        var forwardedOutcome: StepDownOutcome?
        let status: Int
        var leader: String?
    }

    @Test func `a forced refresh needs permission, is recorded, and shows the token only to readers`() async throws {
        let body = #"{"appid":"wx1"}"#
        let operatorOnly = TestConfiguration.client("ops", "apps: [wx1], can: [operate]")
        try await TestServer.with(TestConfiguration.standard + operatorOnly) { node in
            let watcher = try await node.post("/operate/refresh", body, key: "watcher-key-for-testing")
            #expect(watcher.status == 403)

            let admin = try await node.post("/operate/refresh", body, key: "admin-key-for-testing")
            #expect(admin["access_token"] == "token-wx1-new")

            let ops = try await node.post("/operate/refresh", body, key: "ops-key-for-testing")
            #expect(ops["refreshed"] == "true")
            #expect(ops["access_token"] == nil)
            #expect(node.fake.with { $0.recorded.map(\.client) } == ["admin", "ops"])
        }
    }

    @Test func `a failed forced refresh does not say that the token is missing`() async throws {
        try await TestServer.with { node in
            node.fake.with { $0.refreshResponse = .unreachable(FetchFailure(.notReplicated), retryAfter: .seconds(2)) }
            let reply = try await node.post("/operate/refresh", #"{"appid":"wx1"}"#, key: "admin-key-for-testing")

            #expect(reply.status == 503)
            #expect(reply["errmsg"]?.hasPrefix("could not refresh the access_token") == true)
        }
    }

    @Test func `a test alarm requires permission and a webhook`() async throws {
        try await TestServer.with { node in
            #expect(try await node.post("/operate/alarm-test", key: "watcher-key-for-testing").status == 403)

            let reply = try await node.post("/operate/alarm-test", key: "admin-key-for-testing")
            #expect(reply.status == 409)
            #expect(reply.body.contains("alarms.webhook"))
        }
    }

    @Test func `a step-down returns the new leader or an error`() async throws {
        let other = NodeStatus(name: NodeName("b"), incarnation: 2, address: "http://b:2130")
        let handover = StepDownOutcome.handedOver(to: NodeName("c"), 8, gap: .zero)
        let cases = [
            StepDown(outcome: handover, status: 200, leader: "c"),
            StepDown(outcome: .notLeader(other), forwardedOutcome: handover, status: 200, leader: "c"),
            StepDown(outcome: .notLeader(other), forwardedOutcome: .notLeader(other), status: 409),
            StepDown(outcome: .notLeader(other), forwardedOutcome: nil, status: 502),
            StepDown(outcome: .notLeader(nil), status: 503),
            StepDown(outcome: .noPeer, status: 409),
            StepDown(outcome: .timedOut, status: 504),
        ]
        try await TestServer.with { node in
            for expected in cases {
                node.fake.with { $0.stepDownOutcome = expected.outcome }
                node.fake.with { $0.forwardedOutcome = expected.forwardedOutcome }
                let reply = try await node.post("/operate/step-down", key: "admin-key-for-testing")
                #expect(reply.status == expected.status)
                #expect(reply["leader"] == expected.leader)
            }
        }
    }
}
