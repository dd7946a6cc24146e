/// Something that a running node cannot use.
///
/// A node with a fault is *degraded*. The raw values appear in `/health`, `/status` and the metrics.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum NodeFault: String, Codable, Sendable, CaseIterable {
    /// Its heartbeats fail.
    case redis
    /// It gets no HTTP response from WeChat.
    case wechat
    /// WeChat rejects its IP address for an app, but accepts most other nodes' addresses.
    case address
    /// It has subscribers, and cannot write its inbox.
    case disk
}
