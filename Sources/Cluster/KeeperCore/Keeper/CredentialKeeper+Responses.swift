// In this file, `since` is the time at which the first of the waiting callers made its request.
extension CredentialKeeper {
    /// What to do with the callers that wait for a request.
    enum Decision {
        case respond(RefreshResponse)
        /// Wait for this node's next step, which `plan` derives from the callers' `Demand`.
        case wait
        case forwardToLeader
    }

    func decide(_ request: RefreshRequest, since: Instant, isForwarded: Bool, _ context: NodeContext) -> Decision {
        if let response = response(to: request, since: since, isForwarded: isForwarded, context) {
            return .respond(response)
        }
        if handlesLocally(request, context) { return .wait }
        // A request that came from another node is never forwarded again.
        return isForwarded ? .respond(.noLeader) : .forwardToLeader
    }

    private func handlesLocally(_ request: RefreshRequest, _ context: NodeContext) -> Bool {
        // A former leader finishes its call first. Otherwise its successor would repeat the same forced refresh.
        if activity.isFetching { return true }
        return request.reason == .forced ? context.situation.isLeader : duty(context).callsWeChat
    }

    /// Whether the node that sent `request` may hold a newer credential than ours.
    ///
    /// See `RefreshRequest.held`.
    func mayBeBehind(_ request: RefreshRequest, since: Instant) -> Bool {
        guard let held = request.held, !policy.fetchRotates else { return false }
        let isKnown = current?.fingerprint == held || current?.earlier.contains(held) == true
        let hasAskedWeChat = returnedByWeChatAt.map { $0 >= since } ?? false
        return !isKnown && !hasAskedWeChat
    }

    /// The response for the waiting callers, or nil if there is none yet.
    func response(
        to request: RefreshRequest,
        since: Instant,
        isForwarded: Bool,
        _ context: NodeContext
    ) -> RefreshResponse? {
        guard !activity.isStoringResult else { return nil }

        let callsWeChat = duty(context).callsWeChat
        // The requesting node may have the token that we lack, so it should fetch the ticket itself.
        if callsWeChat, lacksParentToken { return .lacksParentToken }
        if mayBeBehind(request, since: since) {
            return callsWeChat ? retry.responseDuringBackoff(at: context.now) : nil
        }

        switch request.reason {
        case .report(let reported), .suspicion(let reported):
            let response = responseToReport(request.reason, of: reported, since: since, context)
            guard response?.isUnableToFetch == true else { return response }
            return expectsHelp(since: since, isForwarded: isForwarded, context) ? nil : response
        case .nudge:
            // `CredentialPool` responds itself, so a nudge never waits here.
            return .nothingToOffer
        case .forced:
            return responseToForcedRefresh(since: since, context)
        case .renewal:
            return responseToRenewal(held: request.held, since: since, context)
        case .lookup:
            return responseToLookup(since: since, context)
        }
    }

    private func responseToReport(
        _ reason: RefreshRequest.Reason,
        of reported: Fingerprint,
        since: Instant,
        _ context: NodeContext
    ) -> RefreshResponse? {
        let now = context.now
        let usable = usableCredential(at: now)

        guard duty(context).callsWeChat else {
            // If a follower does not recognize the reported token, it may be newer than the follower's own. Only the
            // leader can decide.
            guard let usable, usable.fingerprint != reported, usable.earlier.contains(reported) else { return nil }
            return grant(since: since, context)
        }

        guard let usable else { return responseWithoutToken(since: since, context) }
        if usable.fingerprint != reported { return grant(since: since, context) }

        // The caller has reported our current token. Only a recent probe can tell whether it is really dead.
        guard let cached = watch.cachedResult, now < cached.until else { return nil }
        if case .probeFailed(let failure) = cached.verdict {
            return .unreachable(failure, retryAfter: cached.until - now)
        }
        if reason.isReport, cached.startedAt < since { return nil }
        return grant(since: since, isStillValid: cached.verdict == .valid, context)
    }

    /// The response when there is no usable token, or nil if the next fetch is soon enough for callers to wait for it.
    private func responseWithoutToken(since: Instant, _ context: NodeContext) -> RefreshResponse? {
        if let failure = retry.responseDuringBackoff(at: context.now) { return failure }
        // Only a classic token needs an announcement, and thus the disk, for its repair.
        if policy.fetchRotates, isBlockedByDisk(since: since) { return retry.responseFromLastCall(at: context.now) }
        guard !activity.isBusy, let nextFetch = nextFetchTime(context) else { return nil }

        let wait = nextFetch - context.now
        return wait > Schedule.maxRefreshWait ? .tooSoon(retryAfter: wait) : nil
    }

    private func responseToForcedRefresh(since: Instant, _ context: NodeContext) -> RefreshResponse? {
        let now = context.now
        let isDoneLocally = forcedRefreshEndedAt > since
        let isDoneElsewhere = adoptedAt > since && usableCredential(at: now)?.cause == .forced
        if isDoneLocally || isDoneElsewhere || isBlockedByDisk(since: since) {
            return retry.responseFromLastCall(at: now) ?? grant(since: since, context)
        }

        // Two forced refreshes in quick succession would invalidate the token that most callers are still using.
        guard context.situation.isLeader else { return nil }
        guard let trusted = trustedCredential(at: now), trusted.cause == .forced else { return nil }
        let wait = trusted.fetchedAt + context.schedule.repairSpacing - now
        return wait > .zero ? .tooSoon(retryAfter: wait) : nil
    }

    /// Whether a single node's disk rejected the last announcement, and has failed again since the callers arrived.
    ///
    /// The next announcement has to wait for the write that is failing, so the callers would only time out.
    private func isBlockedByDisk(since: Instant) -> Bool {
        guard case .announcementRejected(let rejection) = retry.backoff?.failure.reason else { return false }
        let isFromDisk = rejection.redisReason == nil
        let hasFailedAgain = replication.failingSince != nil && replication.lastWriteEnd > since
        return isFromDisk && hasFailedAgain
    }

    private func responseToRenewal(held: Fingerprint?, since: Instant, _ context: NodeContext) -> RefreshResponse? {
        guard duty(context).callsWeChat else { return nil }
        if let usable = usableCredential(at: context.now), usable.fingerprint != held {
            return grant(since: since, context)
        }

        // We have no new credential. Wait for any call in progress, then send the status that the other node would
        // normally read from the record.
        guard !activity.isFetching else { return nil }
        let failure = retry.responseWhileFailing(isTokenDead: liveness.isDead, at: context.now)
        return failure ?? grant(since: since, context)
    }

    /// Responds to a lookup immediately.
    private func responseToLookup(since: Instant, _ context: NodeContext) -> RefreshResponse {
        guard !liveness.isInDoubt else { return .nothingToOffer }
        return grant(since: since, context) ?? .nothingToOffer
    }

    /// A response with the usable credential, or nil if there is none.
    private func grant(since: Instant, isStillValid: Bool = false, _ context: NodeContext) -> RefreshResponse? {
        guard let usable = usableCredential(at: context.now) else { return nil }
        let grant = RefreshResponse.Grant(
            credential: usable,
            time: context.now,
            isRefreshed: adoptedAt > since,
            isStillValid: isStillValid
        )
        return .token(grant)
    }
}
