/// What has gone wrong in a delivery to a subscriber; it holds nothing that the subscriber has written.
package enum DeliveryFailure: Error, Hashable, Codable, Sendable {
    /// The subscriber has answered with a status other than 2xx.
    case status(Int)
    case hostUnknown
    case noConnection
    case tls
    case timedOut
    /// The connection broke, or the answer was not HTTP.
    case broken
    /// The subscriber has the event, but WeChat could not use its reply.
    case unusableReply
    /// The subscriber has the event, but the push had stopped waiting when its reply came.
    case lateReply
    /// The subscriber acknowledged a user's message only after the push had stopped waiting, and did not reply.
    case lateWithoutReply
    /// The subscriber failed the first attempt and replied to a later one, for which WeChat was not waiting.
    case replyToRetry
    /// The subscriber was removed, or turned into one that fetches, after its event had been claimed.
    case noURL
    /// The node had too many deliveries under way.
    case busy
    /// The event was not sealed with the cluster's secret.
    case unreadable

    /// Whether the event has arrived, and only the reply to it was dropped.
    package var concernsReply: Bool { [.unusableReply, .lateReply, .lateWithoutReply, .replyToRetry].contains(self) }

    /// Whether the program itself got the request.
    ///
    /// A proxy responds with 502 or 503 for one that is down.
    package var hasReachedProgram: Bool {
        switch self {
        case .status(let status): status != 502 && status != 503
        case .timedOut, .broken, .unusableReply, .lateReply, .lateWithoutReply, .replyToRetry: true
        case .hostUnknown, .noConnection, .tls, .noURL, .busy, .unreadable: false
        }
    }
}
