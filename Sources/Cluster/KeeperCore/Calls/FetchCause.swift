/// Why a node fetches a credential from WeChat.
///
/// The raw values appear in records and metrics.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum FetchCause: String, Codable, Sendable, CaseIterable {
    /// The node has no credential, or it has expired.
    case missing
    /// The credential is due for renewal.
    case due
    /// A call with an unknown outcome may have replaced the token.
    case doubt = "in-doubt"
    /// The token died early, although no node in this cluster replaced it.
    case diedEarly = "died-early"
    /// WeChat, the leader or a caller reported the token dead, and nothing suggests that another program replaced it.
    case invalid
    /// An operator forced a refresh.
    case forced
    /// A routine check on a stable token.
    ///
    /// It also detects whether another program sent `force_refresh`.
    case watch
    /// Nodes may disagree after a store outage, so we ask WeChat for the newest credential.
    case reconcile

    /// Whether we could do without the fetch.
    var isOptional: Bool { self == .watch || self == .forced }

    /// Whether the fetch replaces a token that is dead or in doubt.
    ///
    /// `RotationLimiter` limits these fetches.
    var isRepair: Bool { self == .doubt || self == .diedEarly || self == .invalid }
}
