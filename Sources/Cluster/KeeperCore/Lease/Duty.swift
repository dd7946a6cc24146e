/// What a node does for one credential.
///
/// `stable_token` without `force_refresh`, WeCom's `gettoken` and the tickets replace nothing, so they can be fetched
/// without the store. During an outage the node that led last goes on doing so, and the others ask it for the result.
/// What is fetched this way is *provisional*: without the store's clock it has no version, so it is never written to
/// the store and no record can outrank it. Only a result that is known to be at least as new replaces it; see
/// `RefreshRequest.held`.
///
/// A classic token is only ever led or followed, because fetching it needs an announcement.
enum Duty {
    /// Hold the lease, fetch, and write the results to the store.
    case lead
    /// Take the results from the store.
    case follow
    /// Ask the node that led last, because the store is away, or one of us still has something provisional.
    case ask
    /// Fetch provisionally, because this node led last or has nobody to ask.
    case standIn

    /// Whether this node is the one that asks WeChat.
    var callsWeChat: Bool { self == .lead || self == .standIn }
}
