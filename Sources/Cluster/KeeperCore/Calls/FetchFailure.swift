/// Why a credential could not be fetched or checked.
///
/// It never contains a secret. The leader writes it to the credential's record, so that every node can give its
/// callers the reason.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct FetchFailure: Error, Hashable, Codable, Sendable {
    /// The kind of failure.
    ///
    /// The enum is `indirect` to save memory. Each credential has several failure properties, and they are almost
    /// always nil.
    package indirect enum Reason: Hashable, Codable, Sendable {
        /// WeChat responded with an errcode.
        case rejected(WeChatError)
        /// The response is not WeChat's JSON, or contains no usable credential.
        case unexpectedResponse(status: Int, byteCount: Int)
        /// `wechat.proxy` did not forward the request.
        case proxyRejected(status: Int)

        // Transport errors. The detail is curl's error message.

        /// The request was not sent.
        case unreachable(detail: Excerpt?)
        case tlsFailed(detail: Excerpt?)
        /// The request was sent, so WeChat may have processed it.
        case noResponse(detail: Excerpt?)

        // No call was made.

        /// The store did not record the call in time.
        ///
        /// See rule 1 of `CallGuard`.
        case lateAnnouncement
        /// The store replied to the call's announcement with an error.
        case announcementRejected(StoreRejection)
        /// No replica acknowledged the call's announcement.
        case notReplicated
        /// Redis does not allow `WAIT`, so the announcement cannot be confirmed.
        case waitDenied(StoreRejection)
        /// A classic token cannot be fetched while the store is unavailable.
        case needsStore
        /// The only known credential was fetched by a node that has a different account configured for this app.
        case otherAccount
        /// After the call was planned, a reload removed the app or pointed it at another account.
        case appRemoved
        /// The token is dead, and the leader has to wait before it may replace it.
        case awaitsRotation
    }

    /// What the record holds for a dead token if no call has failed.
    static let deathNotice = {
        var notice = FetchFailure(.awaitsRotation)
        notice.isTokenDead = true
        return notice
    }()

    package var reason: Reason
    package var contact: Contact
    /// Whether the leader has found the current token dead, so that other nodes must stop trusting it.
    package var isTokenDead = false
    /// When the leader will retry, or nil for an ordinary back-off.
    ///
    /// The time is on the store's clock, so that other nodes can interpret it.
    package var retryAt: Instant?
    /// Whether it was a probe that failed, and not a fetch.
    package var isCheck = false
    /// The nodes that have failed to fetch this token since it was last fetched, in the order of their turns.
    package var triedBy: [NodeName] = []
    /// The node whose fetch failed in this way, if known.
    ///
    /// The others in `triedBy` may have failed for other reasons.
    package var node: NodeName?

    package init(_ reason: Reason, contact: Contact = .untried) {
        self.reason = reason
        self.contact = contact
    }

    /// Creates a failure from a WeChat error.
    package init(rejectedWith error: WeChatError) {
        self.init(.rejected(error), contact: error.kind.rejectsAddress ? .addressRejected : .reached)
    }

    /// WeChat's error, or nil if the call failed for another reason.
    package var weChatError: WeChatError? {
        guard case .rejected(let error) = reason else { return nil }
        return error
    }

    /// Nil for the `deathNotice`, which is no failure of a call.
    var unlessOnlyDeath: FetchFailure? { reason == .awaitsRotation ? nil : self }

    /// Whether WeChat only objects to the number of calls.
    var isThrottling: Bool { weChatError?.kind == .quotaExhausted || weChatError?.kind == .rateLimited }

    package var errcode: Int? { weChatError?.errcode }

    /// Whether another node might succeed, so that this failure counts towards the end of a turn (see `Turns`).
    var mayBeLocal: Bool {
        switch reason {
        case .rejected(let error) where error.mayBePerAddress == true: true
        case .rejected: !isThrottling
        case .unexpectedResponse, .proxyRejected, .unreachable, .tlsFailed, .noResponse: true
        // This node may have a slower link to Redis than its peers, or log in as a different user.
        case .lateAnnouncement, .announcementRejected, .notReplicated, .waitDenied: true
        case .needsStore, .otherAccount, .appRemoved, .awaitsRotation: false
        }
    }

    /// Adds the node's name to the failure if WeChat rejected its IP address.
    ///
    /// Other nodes show the failure too, so it must say whose address it was.
    package func naming(_ node: NodeName) -> FetchFailure {
        guard var error = weChatError, error.kind.rejectsAddress else { return self }
        error.node = node
        var named = self
        named.reason = .rejected(error)
        return named
    }

    /// The reason without the details that vary between calls, used to group apps that have the same problem.
    package var signature: Reason {
        switch reason {
        case .rejected(let error): .rejected(WeChatError(error.kind, errcode: error.errcode))
        case .unexpectedResponse: .unexpectedResponse(status: 0, byteCount: 0)
        case .unreachable: .unreachable(detail: nil)
        case .tlsFailed: .tlsFailed(detail: nil)
        case .noResponse: .noResponse(detail: nil)
        case .lateAnnouncement, .announcementRejected, .notReplicated, .waitDenied: reason
        case .proxyRejected, .needsStore, .otherAccount, .appRemoved, .awaitsRotation: reason
        }
    }
}
