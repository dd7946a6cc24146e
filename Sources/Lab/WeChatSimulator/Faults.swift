/// Something that goes wrong with matching calls.
package struct SimulatedFault: Sendable {
    /// What the caller sees.
    package enum Kind: Equatable, Sendable {
        /// The usual response, after the fault's delays.
        case delay
        /// No response until the caller leaves; only with `lostAnswer` does the call take effect.
        case hang, lostAnswer
        /// A TCP reset, before or after the call takes effect.
        case resetBefore, resetAfter
        /// This errcode; the call has no effect.
        case error(Int, message: String? = nil)
        /// An HTML page with this status; the call has no effect.
        case status(Int)
        /// Half of the announced body, then the connection closes.
        case truncated
        /// The response behind that many spaces, in chunks.
        case huge(bytes: Int)
        /// One byte of the response at a time.
        case drip(every: Duration)
        /// This text instead of the response.
        case body(String)
        /// The response with this JSON text as `expires_in`, or without the field.
        case expiresIn(String?)
    }

    let kind: Kind
    let app, node: String?
    let endpoint: SimulatedEndpoint?
    var times: Int?
    let delayBefore: Duration
    let delayAfter: Duration
    let processes: Bool

    /// Describes a fault for the next `times` calls; nil means any app, endpoint or node, or until it is cleared.
    ///
    /// The delays pass before and after the call takes effect. `processes` overrides whether it does.
    package init(
        _ kind: Kind,
        app: String? = nil,
        endpoint: SimulatedEndpoint? = nil,
        node: String? = nil,
        times: Int? = nil,
        delayBefore: Duration = .zero,
        delayAfter: Duration = .zero,
        processes: Bool? = nil
    ) {
        (self.kind, self.app, self.endpoint, self.times) = (kind, app, endpoint, times)
        (self.node, self.delayBefore, self.delayAfter) = (node, delayBefore, delayAfter)
        switch kind {
        case .hang, .resetBefore, .error, .status: self.processes = processes ?? false
        default: self.processes = processes ?? true
        }
    }

    /// The kind's name in the control API, such as `lost-answer`.
    var name: String {
        "\(kind)".prefix(while: \.isLetter).map { $0.isUppercase ? "-\($0.lowercased())" : "\($0)" }.joined()
    }
}

/// The armed faults, oldest first.
struct FaultList: Sendable {
    var armed: [(id: Int, fault: SimulatedFault)] = []
    private var lastID = 0

    mutating func arm(_ fault: SimulatedFault) -> Int {
        lastID += 1
        armed.append((lastID, fault))
        return lastID
    }

    /// Takes the oldest fault that matches a call.
    mutating func strike(app: String?, endpoint: SimulatedEndpoint, node: String?) -> SimulatedFault? {
        let index = armed.firstIndex { _, fault in
            (fault.app ?? app, fault.node ?? node, fault.endpoint ?? endpoint) == (app, node, endpoint)
        }
        guard let index else { return nil }
        armed[index].fault.times? -= 1
        return armed[index].fault.times == 0 ? armed.remove(at: index).fault : armed[index].fault
    }
}
