/// The one step of a keeper that is under way.
///
/// It is `indirect` because nearly all of thousands of keepers are idle, and should not hold room for a `Fetch`.
indirect enum Activity {
    case idle
    /// `begin` was sent.
    case announcing(Fetch)
    /// WeChat was asked for a credential.
    case calling(Fetch)
    /// A `store`, `finish` or `put` was sent; `isResult` if it is the first attempt to write what came of a call.
    case writing(sentAt: Instant, isResult: Bool)
    /// WeChat was asked whether this token works; `isReported` if a caller waits for the verdict.
    case probing(Fingerprint, isReported: Bool)
    /// The last leader was asked for the credential.
    case asking(Forward)

    var isBusy: Bool {
        guard case .idle = self else { return true }
        return false
    }

    /// Whether a write is under way, so that what a tick reads meanwhile may be from before or after it.
    var awaitsStore: Bool {
        switch self {
        case .announcing, .writing: true
        case .idle, .calling, .probing, .asking: false
        }
    }

    /// Whether a call's result is on its way to the store.
    ///
    /// A result is served only once the store has had its chance to take it, so that other nodes have it too.
    var isStoringResult: Bool {
        guard case .writing(_, let isResult) = self else { return false }
        return isResult
    }

    /// Whether a fetch is at any point between its announcement and the store's reply to its result.
    var isFetching: Bool {
        switch self {
        case .announcing, .calling: true
        case .writing(_, let isResult): isResult
        case .idle, .probing, .asking: false
        }
    }

    /// When the fetch began whose answer from WeChat is awaited.
    var callStart: Instant? {
        guard case .calling(let fetch) = self else { return nil }
        return fetch.startedAt
    }
}

/// One attempt to get a credential from WeChat, with what was true when it began.
struct Fetch {
    var cause: FetchCause
    var kind: CallKind
    var spec: CredentialSpec
    /// Zero unless this node leads.
    var epoch: Epoch
    var startedAt: Instant
    /// The version that the result will have; nil if it will be provisional.
    var version: UInt64?
    /// The open call in the record; nil if the fetch needs no announcement.
    var callID: OpenCall.ID?
}
