/// What a call reveals about this node's connectivity to WeChat.
///
/// This is used to decide which health check to run.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum Contact: String, Codable, Sendable {
    /// Connectivity is unknown, for example because the call was cancelled.
    case untried
    /// WeChat responded.
    case reached
    /// The DNS lookup, the connection or the TLS handshake failed, or the request timed out.
    case failed
    /// This node's IP address is not on the account's allow-list.
    case addressRejected
}
