/// A node's role for one credential.
///
/// `stable_token` without `force_refresh`, WeCom's `gettoken` and the ticket calls replace nothing, so they are
/// safe without the store. During a store outage, the most recent leader (the *last leader*) keeps fetching them,
/// and the other nodes ask it for the results.
///
/// If a peer still reaches the store, the leader that it names counts as the last leader. If the last leader fails,
/// the other nodes try for themselves, and it asks them in turn.
///
/// A credential that is fetched this way is *provisional*. It has no version, because versions come from the store's
/// clock. It is therefore never written to the store, and no record can outrank it. It is replaced only by a result
/// that is known to be at least as new. See `RefreshRequest.held`.
///
/// For a classic token, the duty is always `lead` or `follow`, because fetching one needs an announcement.
enum Duty {
    /// Hold the lease, fetch, and write the results to the store.
    case lead
    /// Read the results from the store.
    case follow
    /// Ask the last leader.
    ///
    /// This applies while the store is unavailable, or while either node has a provisional credential.
    case ask
    /// Fetch a provisional credential, because this node was the last leader or has no leader to ask.
    case standIn

    /// Whether this node calls WeChat itself.
    var callsWeChat: Bool { self == .lead || self == .standIn }
}
