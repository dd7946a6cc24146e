import KeeperCore

/// A node's request to Redis, WeChat or another node, which ends with exactly one event: its answer or its time-out.
final class PendingRequest<Answer> {
    /// When the node gives up, in true time.
    let deadline: Double

    private unowned let node: SimulatedNode
    /// An answer must not reach a process that started after the request.
    private let generation: Int
    private let makeEvent: (Answer?) -> Event
    private var hasEnded = false

    /// `makeEvent` gets nil if no answer comes within `limit` seconds.
    init(from node: SimulatedNode, within limit: Double, makeEvent: @escaping (Answer?) -> Event) {
        self.node = node
        self.makeEvent = makeEvent
        generation = node.generation
        deadline = node.world.now + limit
        answer(nil, after: limit)
    }

    func answer(_ answer: Answer?, after delay: Double) {
        node.after(delay, generation: generation) { [self] in
            guard !hasEnded else { return }
            hasEnded = true
            node.handle(makeEvent(answer))
        }
    }
}
