/// Something that goes wrong with matching calls.
package struct SimulatedFault: Sendable {
    /// What the caller sees.
    package enum Kind: Equatable, Sendable {
        /// The usual response, after the fault's delays.
        case delay
        /// No response until the caller leaves. The call has no effect.
        case hang
        /// No response until the caller leaves, although the call takes effect.
        case lostAnswer
        /// A TCP reset. The call has no effect.
        case resetBefore
        /// A TCP reset, after the call has taken effect.
        case resetAfter
        /// This errcode. The call has no effect.
        case error(Int, message: String? = nil)
        /// An HTML page with this status. The call has no effect.
        case status(Int)
        /// Half of the announced body, after which the connection closes.
        case truncated
        /// The response behind that many spaces, in chunks.
        case huge(bytes: Int)
        /// One byte of the response at a time.
        case drip(every: Duration)
        /// This text instead of the response.
        case body(String)
        /// The response with this JSON text as `expires_in`, or without the field.
        case expiresIn(String?)

        fileprivate var takesEffect: Bool {
            switch self {
            case .hang, .resetBefore, .error, .status: false
            case .delay, .lostAnswer, .resetAfter, .truncated, .huge, .drip, .body, .expiresIn: true
            }
        }
    }

    let kind: Kind
    let app: String?
    let endpoint: SimulatedEndpoint?
    let node: String?
    /// How many more calls the fault strikes, or nil if there is no limit.
    var remaining: Int?
    let delayBefore: Duration
    let delayAfter: Duration
    let takesEffect: Bool

    /// Describes a fault for calls of that app, to that endpoint and from that node, where nil matches any.
    ///
    /// - Parameters:
    ///   - kind: What the caller sees.
    ///   - app: The id of a `SimulatedApp`.
    ///   - endpoint: What is called.
    ///   - node: The name in the `X-Wxkeeper-Node` header.
    ///   - times: How many calls the fault strikes. By default it stays until it is cleared.
    ///   - delayBefore: The time between the arrival of the call and its effect.
    ///   - delayAfter: The time between the effect and the response.
    ///   - takesEffect: Whether WeChat carries the call out. By default `kind` decides.
    package init(
        _ kind: Kind,
        app: String? = nil,
        endpoint: SimulatedEndpoint? = nil,
        node: String? = nil,
        times: Int? = nil,
        delayBefore: Duration = .zero,
        delayAfter: Duration = .zero,
        takesEffect: Bool? = nil
    ) {
        self.kind = kind
        self.app = app
        self.endpoint = endpoint
        self.node = node
        self.remaining = times
        self.delayBefore = delayBefore
        self.delayAfter = delayAfter
        self.takesEffect = takesEffect ?? kind.takesEffect
    }

    func matches(app: String?, endpoint: SimulatedEndpoint, node: String?) -> Bool {
        let matchesApp = self.app == nil || self.app == app
        let matchesEndpoint = self.endpoint == nil || self.endpoint == endpoint
        let matchesNode = self.node == nil || self.node == node
        return matchesApp && matchesEndpoint && matchesNode
    }
}
