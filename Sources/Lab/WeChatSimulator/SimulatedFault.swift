/// A failure to inject into matching calls.
package struct SimulatedFault: Sendable {
    /// What the caller sees.
    package enum Kind: Equatable, Sendable {
        /// The normal response, after the fault's delays.
        case delay
        /// Hangs without executing the call.
        case hang
        /// Executes the call, but never responds.
        case lostResponse
        /// A TCP reset before the call takes effect.
        case resetBefore
        /// A TCP reset after the call has taken effect.
        case resetAfter
        /// Returns the given errcode without executing the call.
        case error(Int, message: String? = nil)
        /// Returns an HTML page with the given status, without executing the call.
        case status(Int)
        /// Sends half the body, then closes the connection.
        case truncated
        /// A chunked response that is prefixed with this many spaces.
        case huge(bytes: Int)
        /// The response, one byte at a time.
        case drip(every: Duration)
        /// Replaces the response body with the given text.
        case body(String)
        /// Replaces `expires_in` with the given JSON text, or removes it if nil.
        case expiresIn(String?)

        fileprivate var takesEffect: Bool {
            switch self {
            case .hang, .resetBefore, .error, .status: false
            case .delay, .lostResponse, .resetAfter, .truncated, .huge, .drip, .body, .expiresIn: true
            }
        }
    }

    let kind: Kind
    let app: String?
    let endpoint: SimulatedEndpoint?
    let node: String?
    /// How many more calls the fault applies to, or nil for no limit.
    var remaining: Int?
    let delayBefore: Duration
    let delayAfter: Duration
    let takesEffect: Bool

    /// Creates a fault for calls that match `app`, `endpoint` and `node`.
    ///
    /// A nil filter matches any call.
    ///
    /// - Parameters:
    ///   - kind: What the caller sees.
    ///   - app: The id of a `SimulatedApp`.
    ///   - endpoint: The endpoint that is called.
    ///   - node: The name in the `X-Wxkeeper-Node` header.
    ///   - times: How many calls the fault applies to. By default it stays until it is cleared.
    ///   - delayBefore: The time between the arrival of the call and its effect.
    ///   - delayAfter: The time between the effect and the response.
    ///   - takesEffect: Whether WeChat executes the call. By default this depends on `kind`.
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
