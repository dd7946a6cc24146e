import KeeperCore

/// An in-flight request to Redis, WeChat or another node.
///
/// It produces exactly one event: a response or a timeout.
final class PendingRequest<Response> {
    /// When the node gives up, in true time.
    let deadline: Double

    private unowned let node: SimulatedNode
    /// Keeps a response from reaching a process that started after the request was sent.
    private let generation: Int
    private let makeEvent: (Response?) -> Event
    private var hasEnded = false

    /// Starts a request.
    ///
    /// If no response arrives within `limit` seconds, `makeEvent` is called with nil.
    init(from node: SimulatedNode, within limit: Double, makeEvent: @escaping (Response?) -> Event) {
        self.node = node
        self.makeEvent = makeEvent
        generation = node.generation
        deadline = node.world.now + limit
        complete(with: nil, after: limit)
    }

    func complete(with response: Response?, after delay: Double) {
        node.after(delay, generation: generation) { [self] in
            guard !hasEnded else { return }
            hasEnded = true
            node.handle(makeEvent(response))
        }
    }
}
