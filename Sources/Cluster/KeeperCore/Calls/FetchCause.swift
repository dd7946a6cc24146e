/// Why a node fetches a credential from WeChat.
///
/// The raw values appear in records and metrics.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum FetchCause: String, Codable, Sendable, CaseIterable {
    /// The node has no credential, or it has expired.
    case missing
    /// The credential is due for renewal.
    case due
    /// A call with an unknown outcome may have replaced the token.
    case doubt = "in-doubt"
    /// The token died early, although no node of this cluster replaced it.
    case diedEarly = "died-early"
    /// WeChat, the leader or a caller reported the token dead, and nothing suggests that another program replaced it.
    case invalid
    /// An operator forced a refresh.
    case forced
    /// The routine check of a stable token, which also shows whether another program sent `force_refresh`.
    case watch
    /// After a store outage, only WeChat can tell which node has the newest credential.
    case reconcile

    /// Whether the fetch replaces a token that is dead or in doubt.
    ///
    /// `RotationLimiter` limits these fetches.
    var isRepair: Bool { self == .doubt || self == .diedEarly || self == .invalid }
}
