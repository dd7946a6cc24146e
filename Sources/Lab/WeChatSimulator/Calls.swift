package import KeeperCore

/// One call in the simulator's log.
package struct SimulatedCall: Sendable {
    /// What the call did.
    package enum Result: String, Sendable {
        case issued, repeated, accepted, refused
        case ticketIssued = "ticket-issued"
        case ticketRepeated = "ticket-repeated"
    }

    /// What became of the response; `abandoned` means that the caller left first.
    package enum Ending: String, Sendable { case answered, cut, reset, abandoned }

    /// Its position in the log, from 1.
    package let sequence: Int
    /// What was called.
    package let endpoint: SimulatedEndpoint
    /// The app that the call names, or whose token it carries.
    package let app: String?
    /// The caller's IP address.
    package let address: String
    /// The `X-Wxkeeper-Node` header.
    package let node: String?
    /// Whether it asked for `force_refresh`.
    package let isForced: Bool
    /// The fault that struck it.
    package let fault: SimulatedFault?
    /// When the whole request had arrived.
    package let start: Instant
    /// When it had taken effect and the caller had stopped waiting; nil until then.
    package var end: Instant?
    /// Nil as long as it has not taken effect.
    package var result: Result?
    /// The errcode of a refused call.
    package var errcode: Int?
    /// Nil while the caller waits.
    package var ending: Ending?
    /// The token or ticket that it returned, or else the token that it carried.
    package var credential: String?
    /// Whether it replaced a live token in the first third of its life.
    ///
    /// The caller may have had a reason that WeChat cannot see, such as a lost response or an operator's order.
    package var isNeedless = false

    /// Whether it replaced a token or, for all its caller knows, might have.
    package var isRotating: Bool { (endpoint == .token || isForced) && (result == nil || result == .issued) }

    var takesEffect: Bool { fault?.processes ?? true }
}

/// The last 100 000 calls, at least.
struct CallLog: Sendable {
    private(set) var calls: [SimulatedCall] = []

    var lastSequence: Int { calls.last?.sequence ?? 0 }

    mutating func append(_ call: SimulatedCall) {
        if calls.count == 120_000 { calls.removeFirst(20_000) }
        calls.append(call)
    }

    mutating func update(_ sequence: Int, at now: Instant, _ change: (inout SimulatedCall) -> Void) {
        let index = calls.count - 1 - (lastSequence - sequence)
        guard calls.indices.contains(index), calls[index].end == nil else { return }
        change(&calls[index])
        // A caller that leaves does not stop WeChat: its call stays open until it has taken effect.
        if calls[index].ending != nil, calls[index].result != nil || !calls[index].takesEffect {
            calls[index].end = now
        }
    }
}

extension Sequence<SimulatedCall> {
    /// Each rotating call that began while another for the same app was open, paired with that one.
    package var overlaps: [(first: SimulatedCall, second: SimulatedCall)] {
        var lastToEnd: [String?: SimulatedCall] = [:]
        var pairs: [(first: SimulatedCall, second: SimulatedCall)] = []
        for call in self where call.isRotating {
            if let earlier = lastToEnd[call.app] {
                if earlier.end ?? .never > call.start { pairs.append((earlier, call)) }
                if earlier.end ?? .never > call.end ?? .never { continue }
            }
            lastToEnd[call.app] = call
        }
        return pairs
    }
}
