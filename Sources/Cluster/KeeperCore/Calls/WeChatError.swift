/// An errcode from WeChat or WeCom, with the parts of its `errmsg` that are safe to show.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct WeChatError: Hashable, Codable, Sendable {
    /// What an errcode means; `ErrorTable` assigns these.
    package enum Kind: String, Codable, Sendable {
        case busy
        case rateLimited
        case quotaExhausted

        /// The node's IP address is not on WeChat's allow-list.
        case addressRejected
        /// The node's IP address is not among a WeCom application's trusted IPs.
        case addressUntrusted
        /// The account's administrator has been asked to approve calls from this address.
        case approvalPending
        case approvalDenied

        case secretFrozen
        case accountRestricted
        case wrongSecret
        case wrongAppID
        case apiForbidden
        case thirdPartyPlatform
        case malformedRequest

        /// The token that the call carried is invalid or has expired.
        case tokenRejected
        case other

        /// Whether a node with another IP address might be served.
        package var rejectsAddress: Bool { self == .addressRejected || self == .addressUntrusted }
    }

    package var kind: Kind
    package var errcode: Int
    /// The app that the call was for; nil if the error stands for those of many apps.
    package var app: AppID?
    /// WeChat's `rid`, by which its console can explain a request for a week.
    package var requestID: Excerpt?
    /// The IP address that WeChat saw, if it rejected that.
    package var address: Excerpt?
    /// The node whose address was rejected; other nodes show the error too.
    package var node: NodeName?
    /// WeChat's own words, if the kind is `other`.
    package var detail: Excerpt?

    package init(_ kind: Kind, errcode: Int, app: AppID? = nil) {
        self.kind = kind
        self.errcode = errcode
        self.app = app
    }
}
