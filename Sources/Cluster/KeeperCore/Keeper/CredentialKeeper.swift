/// Manages one token or ticket: renews it, checks it, repairs it and writes it to the store, one step at a time.
///
/// Events never start a step directly. They only update the state below, and `plan` derives the next step from that
/// state. A lost message or a leadership change therefore needs no special handling: the step is simply planned again,
/// on whichever node has the `Duty`.
///
/// | extension | question |
/// |---|---|
/// | `+Plan` | Which step is next, and when? |
/// | `+Fetch` | How does a call get from its announcement to the store? |
/// | `+Record` | What do we read from the store's record, and what do we write to it? |
/// | `+Probe` | Is the token dead? |
/// | `+Quota` | How do our calls stay within WeChat's limits? |
/// | `+Turn` | Should another node try? |
/// | `+Peers` | What do we get from other nodes, for a forwarded report or while the record is unusable? |
/// | `+Responses` | Which response do waiting callers get? |
struct CredentialKeeper {
    /// What callers and other nodes are waiting for.
    struct Demand {
        /// Makes `planChecks` plan a probe.
        var hasReport = false
        var hasForcedRefresh = false
        /// Whether another node holds a credential that may be newer than ours.
        var needsReconciling = false
    }

    private(set) var spec: CredentialSpec
    /// A number in `0..<1` that spreads the renewals and retries of apps that started together.
    let jitter: Double

    /// The newest credential that this node has seen.
    ///
    /// It may be dead, expired or from another account. Only `adopt` replaces it, and never with an older one, which is
    /// why no token is lost when the store loses data. There is one exception: a provisional credential that has
    /// expired or no longer matches the configuration is replaced by any record that is still valid. `raiseVersion`
    /// changes only the version.
    private(set) var current: Credential?
    /// When the value of `current` last changed.
    ///
    /// Callers that were already waiting at that time are told that the token was refreshed.
    private(set) var adoptedAt = Instant.origin
    /// When the value of `current` was first fetched, as far as this node knows.
    ///
    /// In contrast, `fetchedAt` advances with every fetch.
    private(set) var firstFetchedAt = Instant.origin
    /// The start of the last call in which WeChat itself returned the value of `current`.
    var returnedByWeChatAt: Instant?
    /// The end of the last call that was equivalent to a forced refresh, whether or not it succeeded.
    var forcedRefreshEndedAt = Instant.origin
    /// Whether the node's readiness is waiting on this credential.
    ///
    /// This is true until the node sees its first token or failure.
    var isAwaited: Bool

    // `CredentialPool` keeps these two up to date.
    var demand = Demand()
    /// For a ticket, the access token to fetch it with.
    var parentToken: Token?

    var activity = Activity.idle

    // Each part is changed only by its own methods, so its file shows all its state transitions.
    var replication = Replication()
    var liveness = Liveness()
    var watch: Watch
    var retry = Retry()
    var limiter = RotationLimiter()
    var quota = FetchQuota()
    var ticketRetries = TicketRetries()
    var polling = PeerPolling()
    /// Nil unless a clock has jumped since `current` was fetched.
    var lostTime: LostTime?

    init(_ spec: CredentialSpec, isAwaited: Bool, jitter: Double) {
        self.spec = spec
        self.isAwaited = isAwaited
        self.jitter = jitter
        watch = Watch(jitter: jitter)
    }

    var id: CredentialID { spec.id }
    var policy: TokenPolicy { spec.tokenType.policy }
    var isProvisional: Bool { current?.isProvisional == true }

    /// Whether this is a ticket that cannot be fetched because its app has no token.
    var lacksParentToken: Bool { id.isTicket && parentToken == nil }

    /// Whether the token is dead, and only a rotating call can replace it.
    var needsRotation: Bool { policy.fetchRotates && liveness.isDead }

    var isReported: Bool { demand.hasReport || watch.hasOwnReport }

    // MARK: Accessing the credential

    /// `current`, unless it belongs to a different account than the configured one.
    ///
    /// A credential from another account is kept only so that this node does not fight over the record with nodes that
    /// have a different configuration.
    var ownCredential: Credential? { current?.account == spec.account ? current : nil }

    var belongsToDifferentAccount: Bool { current != nil && ownCredential == nil }

    /// Our own credential, unless it is dead or has expired.
    func usableCredential(at now: Instant) -> Credential? {
        guard let ownCredential, !liveness.isDead, now < ownCredential.expiresAt else { return nil }
        return ownCredential
    }

    /// The usable credential, unless it is in doubt.
    func trustedCredential(at now: Instant) -> Credential? {
        liveness.isInDoubt ? nil : usableCredential(at: now)
    }

    /// The token for fetching this app's tickets, or nil if it is dead or no longer matches the configuration.
    var tokenForTickets: Token? {
        guard let current, current.matches(spec), !liveness.isDead else { return nil }
        return current.token
    }

    // MARK: Changing the credential

    /// Applies new settings, which may fix the error that WeChat reported.
    mutating func configure(_ newSpec: CredentialSpec) {
        if newSpec.account != spec.account {
            // The previous account's failures and quota do not apply to this one.
            retry.reset()
            quota = FetchQuota()
        }
        retry.resumeIfStopped()
        spec = newSpec
    }

    /// Makes `new` the current credential.
    ///
    /// The caller must have checked that it is not older than `current`.
    mutating func adopt(_ new: Credential, _ context: NodeContext) {
        // Every node counts the rotations that it sees, so that a leadership change does not reset the limits.
        limiter.space(after: new, context.schedule, at: context.now)
        if new.token != current?.token {
            let isFetchedSinceStart = new.fetchedAt >= .origin
            if isFetchedSinceStart {
                limiter.count(new.cause, at: context.now)
            }
            liveness.tokenWasReplaced(by: new)
            watch.tokenWasReplaced(policy, context)
            retry.reset()
            lostTime = nil
            adoptedAt = context.now
            firstFetchedAt = new.fetchedAt
        }

        // A token that was fetched after our call ended supersedes it. Storing ours now would only mark it as in doubt.
        if liveness.isUnstoredCallSuperseded(by: new) {
            liveness.clearUnstoredCall()
            replication.abandonClosing()
        }
        liveness.clearLostMark()
        liveness.clearExternalDoubt()

        current = new
        isAwaited = false
        replication.recordAdoption(of: new)
    }

    /// Increments our credential's version, so that the record gets rewritten.
    mutating func raiseVersion() {
        current?.version? += 1
    }

    // MARK: Publishing the state

    func state(_ context: NodeContext) -> CredentialState {
        CredentialState(
            spec: spec,
            credential: ownCredential,
            belongsToDifferentAccount: belongsToDifferentAccount,
            trust: liveness.trust(context.schedule),
            lastFailure: retry.lastFailure,
            nextAttempt: nextAttempt(context),
            storeRejection: isNeeded(context) ? retry.storeRejection : nil,
            plannedRotation: plannedRotation(context.schedule),
            firstFetchedAt: firstFetchedAt,
            rotations: limiter.rotations,
            rotationPeriodEnd: limiter.periodEnd,
            earlyDeaths: liveness.earlyDeaths,
            lastEarlyDeath: liveness.lastEarlyDeath,
            isStopped: retry.isStopped,
            isAwaited: isAwaited,
            isStoreUnavailable: context.situation.isStoreUnavailable,
            isWithheld: context.situation.isIsolated && needsRotation,
            isOutOfSync: isOutOfSync(context)
        )
    }

    private func plannedRotation(_ schedule: Schedule) -> CredentialState.PlannedRotation? {
        guard let ownCredential, ownCredential.tokenType.policy.fetchRotates else { return nil }
        // Assume the lowest jitter, so that every app gets the same, documented figures.
        return CredentialState.PlannedRotation(
            earliestStart: schedule.dueTime(of: ownCredential, jitter: 0),
            usableOverlap: schedule.usableOverlap
        )
    }

    /// The time of the next fetch, or of the next check if that is sooner and can clear the last failure.
    private func nextAttempt(_ context: NodeContext) -> Instant? {
        guard let nextFetch = nextFetchTime(context) else {
            // Another node does the fetching. Its last failure may say when it will retry.
            return retry.lastFailure?.retryAt.map { $0 - context.storeOffset }
        }

        let hasFailedWhileUsable = retry.isFailing && usableCredential(at: context.now) != nil
        guard hasFailedWhileUsable, watchesByFetching || isUncheckable else { return nextFetch }
        return min(nextFetch, max(watch.nextRoutineCheck, earliestRoutineFetch(context)))
    }

    /// Whether callers should use other nodes because our classic token may be out of date.
    private func isOutOfSync(_ context: NodeContext) -> Bool {
        guard context.situation.isIsolated, !context.situation.canAskPeers else { return false }
        if isUncheckable, watch.lastProbeFailure != .rejected { return true }

        // A dead token is not enough, because during a store outage every node may have the same one. But if there are
        // several peers and none responds, this node is probably cut off, and they have a new token.
        return needsRotation && context.view.members.count(where: \.mayBeRunning) > 1
    }
}
