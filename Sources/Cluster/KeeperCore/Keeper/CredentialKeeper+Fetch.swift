import Basics

// A rotating call goes `begin`, WeChat, `store`. If it certainly rotated nothing, `finish` takes the place of `store`.
// If its outcome is unknown, it simply stays open in the record: that puts the token in doubt on every node, and
// whoever leads fetches another. Any other call goes straight to WeChat, and `put` publishes its result.
extension CredentialKeeper {
    /// Only `store` clears the marks, so doubt is resolved under an open call even if the call does not rotate.
    func needsAnnouncement(_ cause: FetchCause) -> Bool { cause == .doubt || callKind(for: cause)?.rotates == true }

    /// Nil for a ticket whose app has no token.
    private func callKind(for cause: FetchCause) -> CallKind? {
        switch spec.tokenType {
        case .classic: .classic
        case .stable: cause == .forced ? .stableForced : .stable
        case .wecom: .wecom
        case .ticket(let type): parentToken.map { .ticket(type, with: $0) }
        }
    }

    // MARK: Starting a call

    mutating func fetch(because cause: FetchCause, _ context: inout NodeContext) {
        guard let kind = callKind(for: cause) else { return }
        let fetch = Fetch(
            cause: cause,
            kind: kind,
            spec: spec,
            epoch: context.situation.term ?? 0,
            startedAt: context.now,
            version: duty(context) == .lead ? replication.nextVersion(after: current, context) : nil
        )

        if needsAnnouncement(cause) {
            announce(fetch, &context)
        } else {
            call(fetch, &context)
        }
    }

    private mutating func announce(_ fetch: Fetch, _ context: inout NodeContext) {
        let openCall = OpenCall(id: context.newCallID(), window: context.schedule.callWindow)
        var announced = fetch
        announced.callID = openCall.id
        activity = .announcing(announced)

        let begin = StoreCommand.Begin(
            id,
            call: openCall,
            expected: replication.callGuard.revision,
            holder: context.incarnation,
            epoch: fetch.epoch,
            isInDoubt: liveness.isInDoubt
        )
        context.send(.begin(begin))
    }

    /// Makes the call if `begin` succeeded in time; `reply` is nil if none came.
    mutating func announcementEnded(_ fetch: Fetch, _ reply: StoreReply?, _ context: inout NodeContext) {
        guard let reply else {
            retry.announcementWasLate()
            return
        }
        // The store turns `begin` down if the record or the lease has changed. The next plan takes that into account.
        guard let callID = fetch.callID, replication.callGuard.revision?.call == callID else { return }

        if !reply.isReplicated {
            callEnded(fetch, .notSent(FetchFailure(.notReplicated)), &context)
        } else if replication.callGuard.allowsCall(announcedAt: fetch.startedAt, context) {
            call(fetch, &context)
        } else {
            retry.announcementWasLate()
            close(with: .finish(StoreCommand.Finish(id, callID: callID)), &context)
        }
    }

    private mutating func call(_ fetch: Fetch, _ context: inout NodeContext) {
        activity = .calling(fetch)
        let call = Action.Call(
            credentialID: id,
            account: fetch.spec.account,
            kind: fetch.kind,
            deadline: context.callDeadline
        )
        context.actions.append(.call(call))
    }

    // MARK: Its outcome

    mutating func called(_ outcome: CallOutcome, _ context: inout NodeContext) {
        guard case .calling(let fetch) = activity else { return }
        callEnded(fetch, outcome, &context)
    }

    private mutating func callEnded(_ fetch: Fetch, _ outcome: CallOutcome, _ context: inout NodeContext) {
        activity = .idle
        isAwaited = false
        retry.callEnded(startedAt: fetch.startedAt)
        if satisfiesForcedRefresh(fetch) {
            forcedRefreshEndedAt = context.now
        }

        switch outcome {
        case .issued(let token, let life):
            received(makeCredential(token, life: life, from: fetch, context), from: fetch, &context)
        case .refused(let refusal):
            // `force_refresh` has a quota of its own, which must not hold up ordinary renewals.
            let reaction = fetch.kind == .stableForced ? .backOff : refusal.reaction
            failedHarmlessly(fetch, refusal.failure, reaction: reaction, &context)
        case .unknown(let failure, let isLate) where fetch.kind.rotates:
            mayHaveRotated(fetch, failure, isLate: isLate, &context)
        case .notSent(let failure), .unknown(let failure, _):
            failedHarmlessly(fetch, failure, reaction: nil, &context)
        }
    }

    /// Whether `fetch` sent the very request that a forced refresh would send now, whatever its cause was.
    ///
    /// Classic and WeCom tokens have only one kind of request. A stable token needs `force_refresh`.
    private func satisfiesForcedRefresh(_ fetch: Fetch) -> Bool { fetch.kind == callKind(for: .forced) }

    /// Backs off after a call that certainly rotated nothing, and closes it; `reaction` is nil unless WeChat answered.
    private mutating func failedHarmlessly(
        _ fetch: Fetch,
        _ failure: FetchFailure,
        reaction: Refusal.Reaction?,
        _ context: inout NodeContext
    ) {
        let backoff = retry.backOff(after: failure, reaction: reaction, jitter: jitter, context)
        noteFailure(of: fetch, backoff, mayHaveRotated: false, &context)
        if let callID = fetch.callID {
            close(with: .finish(StoreCommand.Finish(id, callID: callID)), &context)
        }
    }

    /// Backs off after a rotating call whose answer was lost, and leaves it open.
    private mutating func mayHaveRotated(
        _ fetch: Fetch,
        _ failure: FetchFailure,
        isLate: Bool,
        _ context: inout NodeContext
    ) {
        // WeChat keeps only one previous token alive, so a second such call may have ended the one that we serve.
        if liveness.hasUnstoredCall {
            watch.callMayHaveEndedToken(at: context.now)
        }
        let backoff = retry.backOff(after: failure, reaction: nil, jitter: jitter, context)
        noteFailure(of: fetch, backoff, mayHaveRotated: true, &context)
        limiter.count(fetch.cause, at: context.now)

        // If this process was frozen meanwhile, its successor may have fetched a token since. Only a request that left
        // late can have crossed that call.
        let callEnd = isLate ? context.now : min(context.now, fetch.startedAt + context.schedule.callTimeout)
        let isSuperseded = current.map { $0.fetchedAt >= callEnd } ?? false
        if !isSuperseded {
            liveness.noteUnstoredCall(from: fetch.startedAt, to: callEnd)
        }
    }

    private func noteFailure(
        of fetch: Fetch,
        _ backoff: Retry.Backoff,
        mayHaveRotated: Bool,
        _ context: inout NodeContext
    ) {
        let failed = Notice.FailedFetch(
            credentialID: id,
            cause: fetch.cause,
            failure: backoff.failure,
            mayHaveRotated: mayHaveRotated,
            failureCount: retry.failureCount,
            retryAfter: backoff.until - context.now
        )
        context.note(.fetchFailed(failed))
    }

    // MARK: Its result

    private mutating func received(_ new: Credential, from fetch: Fetch, _ context: inout NodeContext) {
        retry.reset()
        watch.fetchSucceeded(context)

        if let old = current, old.token == new.token {
            if liveness.isDead {
                liveness.revive()
                watch.noteVerdict(failure: nil, at: context.now)
            }
            if isWorthStoring(new, sameValueAs: old, from: fetch, at: context.now) {
                keep(new, from: fetch, &context)
            }
        } else {
            // Unless a probe has reported the death already, it is this fetch that found it.
            if new.cause == .diedEarly, !liveness.isDead {
                context.note(.diedEarly(id, errcode: nil))
            }
            context.note(.fetched(id, new, took: context.now - fetch.startedAt))
            keep(new, from: fetch, &context)
        }

        // A result that we did not adopt shows nothing about the credential that we keep.
        if current?.token == new.token {
            returnedByWeChatAt = fetch.startedAt
        }
    }

    /// Most routine fetches return what we have, and writing that every time would keep the store busy for nothing.
    private func isWorthStoring(
        _ new: Credential,
        sameValueAs old: Credential,
        from fetch: Fetch,
        at now: Instant
    ) -> Bool {
        let hasOtherExpiry = (new.expiresAt - old.expiresAt).isAbove(Schedule.expiryTolerance) || old.expiresAt <= now
        let extendsTrust = !policy.statesTrueLife
        let hasOtherSettings = !old.matches(fetch.spec)
        let settlesUncertainty = fetch.callID != nil || fetch.cause == .reconcile
        return hasOtherExpiry || extendsTrust || hasOtherSettings || settlesUncertainty
    }

    /// Adopts the result of our call unless we have a newer one, and writes it to the store.
    private mutating func keep(_ new: Credential, from fetch: Fetch, _ context: inout NodeContext) {
        if isNewest(new, from: fetch) {
            adopt(new, context)
        }

        if let callID = fetch.callID {
            if fetch.kind.rotates {
                liveness.noteUnstoredCall(from: fetch.startedAt, to: context.now)
            }
            let store = StoreCommand.Store(id, callID: callID, credential: new.shifted(by: context.storeOffset))
            close(with: .store(store), &context)
        } else if !isProvisional, !new.isProvisional {
            put(isResult: true, &context)
        }
    }

    private func isNewest(_ result: Credential, from fetch: Fetch) -> Bool {
        guard let current else { return true }
        if result.isProvisional || current.isProvisional {
            // There are no versions to compare, and what reached us during the call may be newer.
            return adoptedAt <= fetch.startedAt || result.token == current.token
        }
        return result.outranks(current)
    }

    private func makeCredential(_ token: Token, life: Duration, from fetch: Fetch, _ context: NodeContext) -> Credential
    {
        var new = Credential(
            version: fetch.version,
            epoch: fetch.epoch,
            token: token,
            fingerprint: context.fingerprint(token),
            earlier: [],
            life: life,
            fetchedAt: fetch.startedAt,
            expiresAt: fetch.startedAt + life,
            tokenType: fetch.spec.tokenType,
            account: fetch.spec.account,
            cause: fetch.cause
        )
        if !policy.statesTrueLife {
            new.expiresAt = trustedExpiry(of: new, from: fetch, context.schedule)
        }

        guard let old = current, old.account == new.account else { return new }
        if old.token == token {
            new.earlier = old.earlier
            return new
        }

        new.earlier = [old.fingerprint] + old.earlier.prefix(Schedule.earlierTokens - 1)
        if fetch.cause == .watch {
            // The routine check has brought another token. Unless the old one was about to end anyway, or our own
            // cluster may have replaced it, another program has.
            let isEarly = old.expiresAt - context.now > context.schedule.overlap + Schedule.clockTolerance
            let isUnexplained = !liveness.isInDoubt && new.outranks(old)
            new.cause = isEarly && isUnexplained ? .diedEarly : .due
        }
        return new
    }

    /// How long to rely on a ticket, whose `expires_in` says nothing about its age.
    ///
    /// Only seeing it replace another tells how old it is: it was issued after we last fetched that one.
    private func trustedExpiry(of new: Credential, from fetch: Fetch, _ schedule: Schedule) -> Instant {
        let minimum = fetch.startedAt + schedule.trust(in: new)
        guard let old = current, old.matches(fetch.spec) else { return minimum }

        let known = old.token == new.token ? old.expiresAt : old.fetchedAt + new.life
        return max(minimum, known)
    }
}
