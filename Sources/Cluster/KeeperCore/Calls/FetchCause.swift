/// Why a node asks WeChat for a credential; the raw values appear in records and metrics.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum FetchCause: String, Codable, Sendable, CaseIterable {
    /// There is none, or it has expired.
    case missing
    /// It is time to renew it.
    case due
    /// A call whose outcome is unknown may have replaced it.
    case doubt
    /// It ended early, although no node of this cluster replaced it.
    case diedEarly = "dead"
    /// It counts as dead, by WeChat's, the leader's or a caller's word, and nothing points to another program.
    case invalid = "reported"
    /// An operator forced a refresh.
    case forced = "ordered"
    /// The routine check of a stable token, which also shows whether another program sent `force_refresh`.
    case watch
    /// After an outage of the store, only WeChat can say which of the nodes' credentials is the newest.
    case reconcile

    /// Whether the fetch replaces a token that is dead or in doubt; `RotationLimiter` rations those.
    var isRepair: Bool { self == .doubt || self == .diedEarly || self == .invalid }
}
