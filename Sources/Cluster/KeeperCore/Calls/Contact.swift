/// What a call shows about this node's route to WeChat, and therefore whether another node might do better.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum Contact: String, Codable, Sendable {
    /// The call shows nothing about the route, for example because it was cancelled.
    case untried
    /// WeChat responded.
    case reached
    /// The DNS lookup, the connection or the TLS handshake failed, or the request timed out.
    case failed
    /// This node's IP address is not on the account's allow-list.
    case addressRejected
}
