/// Why a delivery to a subscriber failed.
///
/// It contains no text from the subscriber.
package enum DeliveryFailure: Error, Hashable, Codable, Sendable {
    /// The subscriber responded with a status other than 2xx.
    case status(Int)
    case hostUnknown
    case noConnection
    case tls
    case timedOut
    /// The connection broke, or the response was not HTTP.
    case broken
    /// The subscriber received the event, but WeChat could not use its reply.
    case unusableReply
    /// The subscriber received the event, but replied after the deadline.
    case lateReply
    /// The subscriber acknowledged a user's message after the deadline and did not reply.
    case lateWithoutReply
    /// The subscriber was removed, or became a pull subscriber, after its event had been claimed.
    case noURL
    /// The subscriber's URL names an address outside `node.subscriber-networks`.
    case blocked
    /// The subscriber's host name has no address in `node.subscriber-networks`.
    case hostBlocked(host: String, address: String)
    /// The node had too many deliveries in progress.
    case busy
    /// The event could not be decrypted with the cluster's secret.
    case unreadable

    /// Whether the cause may lie between this node and the subscriber, so that another node could succeed.
    var isConnectionFailure: Bool {
        switch self {
        case .hostUnknown, .hostBlocked, .noConnection, .tls, .broken: true
        default: false
        }
    }

    /// Whether the attempt failed before the event was sent, so that any other event would have failed too.
    var isBeforeRequest: Bool { isConnectionFailure && self != .broken }

    /// Whether the subscriber's own program responded, rather than a proxy that could not get a response from it.
    var isFromProgram: Bool {
        guard case .status(let status) = self else { return false }
        return !(502...504).contains(status)
    }

    /// Whether the event was delivered but its reply was dropped.
    package var isReplyFailure: Bool { [.unusableReply, .lateReply, .lateWithoutReply].contains(self) }
}
