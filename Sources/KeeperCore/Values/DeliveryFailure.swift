/// Why a subscriber has not got an event; it holds nothing that the subscriber has written.
package enum DeliveryFailure: Error, Hashable, Codable, Sendable {
    /// The subscriber has answered with a status other than 2xx.
    case status(Int)
    case hostUnknown
    case noConnection
    case tls
    case timedOut
    /// The connection broke, or the answer was not HTTP.
    case broken
    /// WeChat could not use the answer of a subscriber with `replies: only`.
    case unusableReply
    /// The node had too many deliveries under way.
    case busy
    /// The event was not sealed with the cluster's secret.
    case unreadable
}
