/// What a call says about this node's route to WeChat, and so whether another node might do better.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum Contact: String, Codable, Sendable {
    /// The call shows nothing, for example because it was cancelled.
    case untried
    /// WeChat answered.
    case met
    /// The name, the connection or the TLS handshake failed, or no answer came in time.
    case failed
    /// This node's IP address is not on the account's allow-list.
    case addressRejected
}
