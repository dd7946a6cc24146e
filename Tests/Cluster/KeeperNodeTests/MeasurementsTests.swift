import Basics
import Testing

@testable import KeeperCore
@testable import KeeperNode
@testable import NodeFixtures

@Suite struct MeasurementsTests {
    @Test(arguments: [nil, RefreshResponse.noLeader, .timedOut, .tooManyWaiting])
    func `a forwarded request that the leader did not handle counts as failed`(response: RefreshResponse?) {
        #expect(failedForwards(after: response, to: .report(Fingerprint("old"))) == 1)
    }

    @Test func `a lost nudge does not count as failed`() {
        #expect(failedForwards(after: nil, to: .nudge) == 0)
    }

    private func failedForwards(after response: RefreshResponse?, to reason: RefreshRequest.Reason) -> Int {
        let leader = NodeStatus(name: NodeName("a"), incarnation: 1, address: "http://a")
        let request = RefreshRequest(app: shop, reason: reason)
        let forward = Forward(request: request, node: leader, sentAt: .origin)
        var measurements = NodeMetrics()

        measurements.count(.forward(forward), completedBy: .forwarded(forward, response), after: .seconds(1))
        return measurements.forwardResults.counts["failed", default: 0]
    }
}
