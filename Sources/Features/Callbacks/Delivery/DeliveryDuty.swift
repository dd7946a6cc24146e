import KeeperConfiguration
import KeeperCore

/// Decides which subscribers' queues in Redis this node delivers.
///
/// One node delivers each queue, to preserve order: the leader, or if it cannot reach the subscriber, the first node
/// by name that can. If none can, they all keep trying. Claims are atomic, so nodes that briefly disagree only affect
/// ordering.
struct DeliveryDuty {
    let node: NodeName
    /// If there is no leader, every node delivers.
    let leader: NodeName?
    /// The nodes that can use the queues, each with the subscribers that it cannot reach.
    let candidates: [NodeName: Set<Subscriber.ID>]

    /// Whether this node delivers no queue, and so does not need to poll.
    var isEmpty: Bool {
        guard isCandidate, let usualNode = preferredNode(among: Array(candidates.keys)) else { return true }
        if leader == nil || usualNode == node { return false }

        let handedOver = candidates[usualNode, default: []]
        return !handedOver.contains(where: includes)
    }

    func includes(_ subscriber: Subscriber.ID) -> Bool {
        guard isCandidate else { return false }
        let ableNodes = candidates.filter { !$0.value.contains(subscriber) }.map(\.key)
        // If only the leader kept trying, a subscriber that came back for the other nodes would go unnoticed.
        if leader == nil || ableNodes.isEmpty { return true }
        return preferredNode(among: ableNodes) == node
    }

    private var isCandidate: Bool { candidates[node] != nil }

    private func preferredNode(among nodes: [NodeName]) -> NodeName? {
        nodes.first { $0 == leader } ?? nodes.min()
    }
}
