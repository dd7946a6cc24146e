/// Keeps one token or ticket: renews it, checks it, repairs it and writes it to the store, one step at a time.
///
/// Nothing here is triggered directly. Events only update the facts below, and `plan` works out from those facts which
/// step is due next. So a lost message or a change of leader needs no handling of its own: the step simply comes up
/// again, on whichever node has the `Duty`.
///
/// | extension | question |
/// |---|---|
/// | `+Plan` | Which step is next, and when? |
/// | `+Fetch` | How does a call go, from its announcement to the store? |
/// | `+Record` | What do we take from the store's record, and what do we write there? |
/// | `+Probe` | Is the token dead? |
/// | `+Peers` | What do we take from other nodes while the record is of no use? |
/// | `+Answers` | What are waiting callers told? |
struct CredentialKeeper {
    /// What callers and other nodes are waiting for.
    struct Demand {
        var hasReport = false
        var hasForcedRefresh = false
        /// Whether another node holds a credential that may be newer than ours.
        var needsReconciling = false
    }

    private(set) var spec: CredentialSpec
    /// A number in `0..<1` that spreads the renewals and retries of apps that started together.
    let jitter: Double

    /// The newest credential this node knows; it may be dead, expired or of another account.
    ///
    /// Only `adopt` replaces it, and never with an older one. That is why losing the store loses no token. The one
    /// exception is a provisional credential that has expired or no longer fits the configuration: it gives way to any
    /// record that is still valid. `raiseVersion` changes nothing but the version.
    private(set) var current: Credential?
    /// When the value of `current` last changed; callers who have waited since before then get it as "refreshed".
    private(set) var adoptedAt = Instant.origin
    /// When the value of `current` was first fetched, as far as this node has seen; `fetchedAt` moves with each fetch.
    private var firstFetchedAt = Instant.origin
    /// When the last call began in which WeChat itself returned the value of `current`.
    var returnedByWeChatAt: Instant?
    /// When a call last ended that did all that a forced refresh would do, successfully or not.
    var forcedRefreshEndedAt = Instant.origin
    /// Whether the node has heard neither of a token nor of a failure since it started, and so is not ready yet.
    var isAwaited: Bool

    // `CredentialPool` keeps these two up to date.
    var demand = Demand()
    /// For a ticket, the token that fetches it.
    var parentToken: Token?

    var activity = Activity.idle

    // Each part changes only through its own methods, so its file shows all that can happen to it.
    var replication = Replication()
    var liveness = Liveness()
    var watch = Watch()
    var retry = Retry()
    var limiter = RotationLimiter()
    var inquiry = Inquiry()

    init(_ spec: CredentialSpec, isAwaited: Bool, jitter: Double) {
        self.spec = spec
        self.isAwaited = isAwaited
        self.jitter = jitter
    }

    var id: CredentialID { spec.id }
    var policy: TokenPolicy { spec.tokenType.policy }
    var isProvisional: Bool { current?.isProvisional == true }

    /// Whether this is a ticket that cannot be fetched yet.
    var lacksParentToken: Bool { id.isTicket && parentToken == nil }

    /// Whether the token is dead, and only a rotating call can replace it.
    var needsRotation: Bool { policy.fetchRotates && liveness.isDead }

    /// Whether both the record and our own last call say that WeChat rejects the caller's address.
    var isAddressRejectionKnown: Bool {
        let inRecord = replication.stored?.lastFailure?.contact == .addressRejected
        let inOurLastCall = retry.backoff?.failure.contact == .addressRejected
        return inRecord && inOurLastCall
    }

    // MARK: The credential, from the least to the most reliable

    /// `current`, unless it belongs to another account than the one that is configured now.
    ///
    /// Such a one is kept only so that this node does not fight over the record with nodes that are configured
    /// otherwise.
    var ownCredential: Credential? { current?.account == spec.account ? current : nil }

    var isOfAnotherAccount: Bool { current != nil && ownCredential == nil }

    /// Our own credential, unless it is dead or has expired.
    func usableCredential(at now: Instant) -> Credential? {
        guard let ownCredential, !liveness.isDead, now < ownCredential.expiresAt else { return nil }
        return ownCredential
    }

    /// The usable credential, unless it is in doubt.
    func trustedCredential(at now: Instant) -> Credential? {
        liveness.isInDoubt ? nil : usableCredential(at: now)
    }

    /// The token that fetches this app's tickets; nil while it is one that the configuration no longer asks for.
    var tokenForTickets: Token? {
        guard let current, current.matches(spec) else { return nil }
        return current.token
    }

    // MARK: Changing it

    /// Takes over new settings, which may fix what WeChat refused.
    mutating func configure(_ newSpec: CredentialSpec) {
        if newSpec.account != spec.account {
            // What was true of the previous account says nothing about this one.
            retry.reset()
        }
        retry.resumeIfStopped()
        spec = newSpec
    }

    /// Serves `new` from now on; the caller has made sure that it is not older than `current`.
    mutating func adopt(_ new: Credential, _ context: NodeContext) {
        // Every node counts the rotations that it sees, so that moving the lease does not reset the limits.
        limiter.space(after: new, context.schedule, at: context.now)
        if new.token != current?.token {
            let isFetchedSinceStart = new.fetchedAt >= .origin
            if isFetchedSinceStart {
                limiter.count(new.cause, at: context.now)
            }
            liveness.tokenWasReplaced(by: new)
            watch.tokenWasReplaced(context)
            retry.reset()
            adoptedAt = context.now
            firstFetchedAt = new.fetchedAt
        }

        // A token fetched after our call ended supersedes it, and storing ours now would only raise doubt.
        if liveness.isUnstoredCallSuperseded(by: new) {
            liveness.forgetUnstoredCall()
            replication.abandonClosing()
        }
        liveness.clearDoubtUnlessOurs()

        current = new
        isAwaited = false
        replication.noteAdoption(of: new)
    }

    /// Makes our credential outrank its own record, so that it is written again.
    mutating func raiseVersion() {
        current?.version? += 1
    }

    // MARK: Publishing it

    func state(_ context: NodeContext) -> CredentialState {
        CredentialState(
            spec: spec,
            credential: ownCredential,
            isOfAnotherAccount: isOfAnotherAccount,
            trust: liveness.trust(context.schedule),
            lastFailure: retry.lastFailure,
            nextAttempt: nextAttempt(context),
            firstFetchedAt: firstFetchedAt,
            rotations: limiter.rotations,
            rotationPeriodEnd: limiter.periodEnd,
            earlyDeaths: liveness.earlyDeaths,
            lastEarlyDeath: liveness.lastEarlyDeath,
            isStopped: retry.isStopped,
            isAwaited: isAwaited,
            isWithoutStore: context.situation.isWithoutStore,
            isWithheld: context.situation.isIsolated && needsRotation,
            isOutOfStep: isOutOfStep(context)
        )
    }

    /// The next fetch or, after a failure that the watch can clear, the next check.
    private func nextAttempt(_ context: NodeContext) -> Instant? {
        guard let nextFetch = nextFetchTime(context) else {
            // Another node fetches, and its last failure may say when.
            return retry.lastFailure?.retryAt.map { $0 - context.storeOffset }
        }

        let hasFailedWhileUsable = retry.isFailing && usableCredential(at: context.now) != nil
        guard hasFailedWhileUsable, watchesByFetching || cannotBeWatched else { return nextFetch }
        return min(nextFetch, max(watch.nextRoutineCheck, retry.notBefore))
    }

    /// Whether callers should go to other nodes because of this classic token.
    private func isOutOfStep(_ context: NodeContext) -> Bool {
        guard context.situation.isIsolated else { return false }
        if cannotBeWatched, watch.lastProbeFailure != .refused { return true }

        // A dead token alone is no reason, since without the store every node may have it. But if several peers are all
        // silent, it is most likely this node that is cut off, and they have a new one.
        let peerCount = context.peers.count
        return needsRotation && peerCount > 1 && inquiry.unansweredLookups >= peerCount
    }
}
