/// A request for another token; it contains no token, so it is safe to forward.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct RefreshRequest: Hashable, Codable, Sendable {
    package enum Reason: Hashable, Codable, Sendable {
        /// A caller says that WeChat refused this token.
        case report(Fingerprint)
        /// An operator wants a new token even if the current one works.
        case forced
        /// A node that cannot get the credential from the store wants the newest one from the node that led last.
        case renewal
        /// A node that can get it neither from the store nor from WeChat wants whatever a peer has.
        case lookup

        var isBetweenNodes: Bool { self == .renewal || self == .lookup }

        var isReport: Bool {
            guard case .report = self else { return false }
            return true
        }
    }

    /// Only requests between nodes may name a ticket.
    package var credentialID: CredentialID
    package var reason: Reason
    /// The request's id in the audit log.
    package var trace: String?
    /// What the forwarding node serves, unless that is a classic token.
    ///
    /// Provisional credentials have no versions to compare. So a node that knows this one neither as its own nor as an
    /// earlier one asks WeChat before it answers, and its answer is never older than what the sender has.
    var held: Fingerprint?
}

extension RefreshRequest {
    /// A request for an app's access token.
    package init(app: AppID, reason: Reason, trace: String? = nil) {
        self.init(credentialID: CredentialID(app), reason: reason, trace: trace)
    }
}
