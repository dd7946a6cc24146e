import CurlClient

/// A message sent through the gateway during a drill, with its reported and actual outcome.
struct GatewayCall {
    /// The outcome as seen by the caller (see the error table in `docs/reference/gateway.md`).
    enum Outcome: CaseIterable {
        case succeeded
        /// A node or the balancer rejected the call before sending it, so it is safe to retry.
        case notSent
        /// WeChat responded with an errcode.
        case rejectedByWeChat
        /// The call may or may not have been executed.
        case noResponse

        init(_ response: CurlResponse) {
            guard response.status == 200, let errcode = response["errcode"] else {
                // HAProxy returns 503 only if it found no node to connect to.
                self = response.status == 503 ? .notSent : .noResponse
                return
            }
            if errcode == "0" {
                self = .succeeded
            } else {
                let hasRequestID = response["errmsg"]?.contains(" rid: ") == true
                self = hasRequestID ? .rejectedByWeChat : .notSent
            }
        }
    }

    static let path = "/cgi-bin/message/custom/send"

    /// The message text, which is unique within the run.
    let text: String
    let start: Duration
    let end: Duration
    let outcome: Outcome
    /// How many times WeChat had delivered the message by the end of the run.
    var deliveries = 0

    var wasRepeated: Bool { deliveries > 1 }

    /// Whether the caller was told the opposite of what happened.
    var wasMisreported: Bool {
        switch outcome {
        case .succeeded: deliveries == 0
        case .notSent, .rejectedByWeChat: deliveries > 0
        case .noResponse: false
        }
    }
}
