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
    /// The subscriber was removed, or turned into one that fetches, after its event had been claimed.
    case noURL
    /// The node had too many deliveries under way.
    case busy
    /// The event was not sealed with the cluster's secret.
    case unreadable

    /// Whether the event has arrived, and only the reply to it was dropped.
    package var concernsReply: Bool { self == .unusableReply || self == .lateReply }
}
