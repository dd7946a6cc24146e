import Basics
import Testing

@testable import KeeperCore
@testable import KeeperNode
@testable import NodeFixtures

@Suite struct MeasurementsTests {
    @Test(arguments: [nil, RefreshResponse.noLeader, .timedOut, .tooManyWaiting])
    func `a forwarded request that the leader did not handle counts as failed`(response: RefreshResponse?) {
        let leader = Member(name: NodeName("a"), incarnation: 1, address: "http://a")
        let request = RefreshRequest(app: shop, reason: .report(Fingerprint("old")))
        let forward = Forward(request: request, node: leader, sentAt: .origin)
        var measurements = NodeMetrics()

        measurements.count(.forward(forward), completedBy: .forwarded(forward, response), after: .seconds(1))

        #expect(measurements.forwardResults.counts["failed"] == 1)
    }
}
