import CurlClient

/// One message that a drill has sent through the gateway: what its caller was told, and what WeChat did.
struct GatewayCall {
    /// What the caller could tell from the response; see the table of errors in `docs/gateway.md`.
    enum Outcome: CaseIterable {
        case done
        /// A node or the balancer refused the call before sending it, so it is safe to repeat.
        case notSent
        /// WeChat answered with an errcode.
        case refusedByWeChat
        /// The call may or may not have been carried out.
        case unanswered

        init(_ response: CurlResponse) {
            guard response.status == 200, let errcode = response["errcode"] else {
                // HAProxy answers 503 only if it has found no node to connect to.
                self = response.status == 503 ? .notSent : .unanswered
                return
            }
            if errcode == "0" {
                self = .done
            } else {
                let hasRequestID = response["errmsg"]?.contains(" rid: ") == true
                self = hasRequestID ? .refusedByWeChat : .notSent
            }
        }
    }

    /// No other call of the run has the same.
    let text: String
    let start: Duration
    let end: Duration
    let outcome: Outcome
    /// How often WeChat had delivered the message by the end of the run.
    var deliveries = 0

    var wasRepeated: Bool { deliveries > 1 }

    /// Whether the caller was told the opposite of what happened.
    var wasMisreported: Bool {
        switch outcome {
        case .done: deliveries == 0
        case .notSent, .refusedByWeChat: deliveries > 0
        case .unanswered: false
        }
    }
}
