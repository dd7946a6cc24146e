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
        guard let first = first(of: Array(candidates.keys)) else { return true }
        if isChosen(first) { return false }
        return !candidates[first, default: []].contains(where: includes)
    }

    func includes(_ subscriber: Subscriber.ID) -> Bool {
        let able = candidates.filter { !$0.value.contains(subscriber) }.map(\.key)
        return isChosen(first(of: able) ?? node)
    }

    private func first(of nodes: [NodeName]) -> NodeName? {
        nodes.first { $0 == leader } ?? nodes.min()
    }

    private func isChosen(_ first: NodeName) -> Bool {
        guard candidates[node] != nil else { return false }
        return first == node || leader == nil
    }
}
