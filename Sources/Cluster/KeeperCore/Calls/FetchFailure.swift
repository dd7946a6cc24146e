/// Why a credential could not be fetched or checked; it never contains a secret.
///
/// The leader writes it into the credential's record, so that every node can tell its callers the reason.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct FetchFailure: Error, Hashable, Codable, Sendable {
    /// It is `indirect` because each credential has room for several failures, and nearly always has none.
    package indirect enum Reason: Hashable, Codable, Sendable {
        /// WeChat answered with an errcode.
        case refused(WeChatError)
        /// What came back is not WeChat's JSON, or holds no usable credential.
        case unexpectedResponse(status: Int, byteCount: Int)

        // The call failed on its way. The detail is curl's description.

        /// The request was not sent.
        case unreachable(detail: Excerpt?)
        case tlsFailed(detail: Excerpt?)
        /// The request was sent, so WeChat may have carried it out.
        case noAnswer(detail: Excerpt?)

        // No call was made.

        /// The store did not record the call in time; see rule 1 of `CallGuard`.
        case lateAnnouncement
        /// No replica of the store confirmed the record of the call.
        case notReplicated
        /// A classic token cannot be fetched while the store is away.
        case needsStore
        /// The only credential known was fetched by a node on which the app names another account.
        case otherAccount
        /// A reload has removed the app, or pointed it at another account, since the call was planned.
        case appRemoved
    }

    package var reason: Reason
    package var contact: Contact
    /// Whether the leader has found the current token dead, so that no other node should vouch for it.
    package var isTokenDead = false
    /// When the leader tries again, on the store's clock so that other nodes can tell too; nil for an ordinary
    /// back-off.
    package var retryAt: Instant?

    package init(_ reason: Reason, contact: Contact = .untried) {
        self.reason = reason
        self.contact = contact
    }

    /// The failure of a call that WeChat answered with `error`.
    package init(refusedWith error: WeChatError) {
        self.init(.refused(error), contact: error.kind.rejectsAddress ? .addressRejected : .met)
    }

    /// WeChat's answer; nil unless it refused the call.
    package var weChatError: WeChatError? {
        guard case .refused(let error) = reason else { return nil }
        return error
    }

    package var errcode: Int? { weChatError?.errcode }

    /// The same failure, saying whose address it was if WeChat rejected one, because other nodes show it too.
    package func naming(_ node: NodeName) -> FetchFailure {
        guard var error = weChatError, error.kind.rejectsAddress else { return self }
        error.node = node
        var named = self
        named.reason = .refused(error)
        return named
    }

    /// The reason without what varies from call to call, so that apps with the same problem can be grouped by it.
    package var signature: Reason {
        switch reason {
        case .refused(let error): .refused(WeChatError(error.kind, errcode: error.errcode))
        case .unexpectedResponse: .unexpectedResponse(status: 0, byteCount: 0)
        case .unreachable: .unreachable(detail: nil)
        case .tlsFailed: .tlsFailed(detail: nil)
        case .noAnswer: .noAnswer(detail: nil)
        case .lateAnnouncement, .notReplicated, .needsStore, .otherAccount, .appRemoved: reason
        }
    }
}
