extension CredentialKeeper {
    // MARK: Sending requests

    /// Sends a request about this credential to another node.
    @discardableResult
    func forward(_ request: RefreshRequest, to node: NodeStatus, _ context: inout NodeContext) -> Forward {
        var request = request
        if !policy.fetchRotates {
            request.held = ownCredential?.fingerprint
        }
        if reliesOnLeader(for: request, context) {
            context.awaitLeader()
        }
        return context.forward(request, to: node)
    }

    mutating func ask(_ leader: NodeStatus, _ context: inout NodeContext) {
        let request = RefreshRequest(credentialID: id, reason: .renewal)
        activity = .asking(forward(request, to: leader, &context))
    }

    /// Asks a peer for its credential, and passes on to all peers a report that this node could not resolve.
    ///
    /// The keeper does not wait for the response. Otherwise, requests to a dead peer would count towards
    /// `Schedule.maxConcurrentSteps` and hold up renewals.
    mutating func lookUp(at peer: NodeStatus, _ context: inout NodeContext) {
        forward(RefreshRequest(credentialID: id, reason: .lookup), to: peer, &context)
        polling.lookupWasSent(at: context.now)

        let isUnresolved = needsPeers(context) && (liveness.isDead || watch.hasUncheckedReport)
        let havePeersNoticedOutage = context.now >= context.outageStart + Schedule.responseWait
        guard let current, isUnresolved, havePeersNoticedOutage, polling.takeReportToShare() else { return }
        for target in context.view.lookupTargets {
            forward(RefreshRequest(credentialID: id, reason: .report(current.fingerprint)), to: target, &context)
        }
    }

    /// Prepares to handle a report without the store.
    ///
    /// Only the leader passes on a peer's report, or the nodes would keep each other checking.
    mutating func reportArrived(isForwarded: Bool, _ context: NodeContext) {
        if !isForwarded || context.situation.isLeader {
            polling.recordReportToShare()
        } else if context.situation.isStoreUnavailable, duty(context) == .ask {
            // The peer would not turn to us if it could rely on the last leader.
            polling.markLeaderUnableToFetch(until: context.now + Schedule.maxRefreshWait)
        }
    }

    /// Whether this node would have to stand in if the last leader did not respond.
    ///
    /// No node can stand in for a forced refresh.
    private func reliesOnLeader(for request: RefreshRequest, _ context: NodeContext) -> Bool {
        duty(context) == .ask && request.reason != .forced
    }

    // MARK: Handling responses

    /// Handles another node's response to our own request or to one that we forwarded for a caller.
    ///
    /// `response` is nil if there was no response.
    mutating func handleResponse(to forward: Forward, _ response: RefreshResponse?, _ context: NodeContext) {
        if case .asking(let awaited) = activity, awaited == forward {
            activity = .idle
            polling.requestEnded(at: context.now)
        }
        guard let response else { return }

        // Compute this first, because adopting a credential can change our duty.
        let replacesRecord = forward.request.reason != .lookup && reliesOnLeader(for: forward.request, context)
        if case .token(let grant) = response {
            let theirs = grant.credential.localized(senderTime: grant.time, sentAt: forward.sentAt)
            if shouldAdopt(theirs, inResponseTo: forward.request) {
                adopt(theirs, context)
            }
            // Only a report counts, because the response to a suspicion may come from an older check.
            let isFreshCheck = response.returnsToken(reportedIn: forward.request)
            if isFreshCheck, watch.hasUncheckedReport, theirs.token == current?.token {
                let verdict: Watch.Verdict = grant.isStillValid ? .valid : .returnedAgain
                watch.cacheResult(verdict, startedAt: forward.sentAt, at: context.now)
            }
        }
        // The leader's error may arrive just after we have stopped waiting for it.
        let isLateError = response.isUnableToFetch && duty(context) == .standIn
        if replacesRecord || isLateError {
            applyLeaderResponse(response, to: forward.request, context)
        }
    }

    /// Whether a credential that another node sent is at least as new as ours.
    private func shouldAdopt(_ theirs: Credential, inResponseTo request: RefreshRequest) -> Bool {
        guard theirs.isProvisional || isProvisional else { return theirs.outranks(current) }

        // There are no versions to compare. However, the response is at least as new as the credential that we named in
        // the request, so it is safe to adopt if we still hold that one. See `RefreshRequest.held`.
        guard !policy.fetchRotates, theirs.matches(spec) else { return false }
        guard request.held == ownCredential?.fingerprint else { return false }

        // A peer may know less about a ticket's lifetime than we do.
        if request.reason == .lookup, let current, current.token == theirs.token {
            return theirs.expiresAt > current.expiresAt
        }
        return true
    }

    /// Applies the last leader's response the way a follower normally applies the record.
    private mutating func applyLeaderResponse(
        _ response: RefreshResponse,
        to request: RefreshRequest,
        _ context: NodeContext
    ) {
        switch response {
        case .token(let grant) where grant.credential.matches(spec):
            if current?.token == grant.credential.token {
                adoptLeaderStatus(failure: nil, context)
            }
        case .token, .unknownApp, .lacksParentToken:
            polling.markLeaderUnableToFetch(until: context.now + Schedule.responseWait)
        case .unreachable(let failure, let retryAfter) where failure.mayBeLocal,
            .rejected(let failure, let retryAfter) where failure.mayBeLocal:
            // The leader has already found our token dead, so fetch without checking it again.
            if failure.isTokenDead, request.held == current?.fingerprint {
                liveness.recordExpectedDeath()
            }
            polling.markLeaderUnableToFetch(until: context.now + max(retryAfter, Schedule.maxRefreshWait))
        case .rejected(let failure, _), .unreachable(let failure, _):
            // A report can also fail because WeChat rejects the probe, so only the response to a renewal shows the
            // state of the token.
            if request.reason == .renewal {
                adoptLeaderStatus(failure: failure, context)
            } else {
                polling.askLeaderSoon()
            }
        case .tooSoon, .noLeader, .timedOut, .tooManyWaiting, .nothingToOffer:
            break
        }
    }

    /// Adopts the leader's view of the credential.
    ///
    /// `failure` is why the leader's last call failed, or nil if it succeeded.
    private mutating func adoptLeaderStatus(failure: FetchFailure?, _ context: NodeContext) {
        retry.adoptLeaderFailure(failure)
        liveness.adoptLeaderStatus(isDead: failure?.isTokenDead == true)
        isAwaited = false
        watch.leaderResponded(policy, context)

        // A token that has merely expired on its way here is about to be renewed.
        let mayTakeLong = failure != nil || liveness.isInDoubt
        let isMissing = mayTakeLong && trustedCredential(at: context.now) == nil
        polling.leaderResponded(isCredentialMissing: isMissing, context)
    }
}
