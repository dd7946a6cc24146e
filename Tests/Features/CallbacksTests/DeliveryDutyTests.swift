import KeeperConfiguration
import KeeperCore
import Testing

@testable import Callbacks

@Suite struct DeliveryDutyTests {
    private let nodes = ["a", "b", "c"].map { NodeName($0) }
    private let leader = NodeName("b")

    @Test(arguments: [("", "b"), ("a", "b"), ("b", "a"), ("ab", "c"), ("abc", "abc")])
    func `a queue goes to the first node that can reach its subscriber`(cutOff: String, expected: String) {
        var candidates: [NodeName: Set<Subscriber.ID>] = [:]
        for node in nodes {
            candidates[node] = cutOff.contains(node.rawValue) ? [crm] : []
        }

        for node in nodes {
            let duty = DeliveryDuty(node: node, leader: leader, candidates: candidates)
            #expect(duty.includes(crm) == expected.contains(node.rawValue))
            #expect(duty.includes(bot) == (node == leader))
            #expect(duty.isEmpty != [crm, bot].contains(where: duty.includes))
        }
    }

    @Test func `a leader that never publishes a report is passed over`() {
        var overview = InboxOverview()
        #expect(overview.deliveringPeers(leader: leader, upNodes: [leader]) == [leader: []])

        overview.knowsAllPeers = true
        #expect(overview.deliveringPeers(leader: leader, upNodes: [leader]).isEmpty)
    }

    @Test func `a node that is not up is passed over, however recent its report is`() {
        var overview = InboxOverview()
        overview.peers = nodes.map { InboxReport(node: $0) }

        #expect(overview.deliveringPeers(leader: leader, upNodes: [leader]) == [leader: []])
    }

    @Test func `a leader that cannot use the queues is passed over`() {
        var overview = InboxOverview()
        overview.knowsAllPeers = true
        overview.peers = [InboxReport(node: leader, canUseQueues: false)]

        #expect(overview.deliveringPeers(leader: leader, upNodes: [leader]).isEmpty)
    }
}
