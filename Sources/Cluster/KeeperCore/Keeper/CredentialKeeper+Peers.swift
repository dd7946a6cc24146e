extension CredentialKeeper {
    // MARK: Asking

    /// Sends a request about this credential to another node.
    @discardableResult
    func forward(_ request: RefreshRequest, to node: Member, _ context: inout NodeContext) -> Forward {
        var request = request
        if !policy.fetchRotates {
            request.held = ownCredential?.fingerprint
        }
        if reliesOnLeader(for: request, context) {
            context.awaitLeader()
        }
        return context.forward(request, to: node)
    }

    mutating func ask(_ leader: Member, _ context: inout NodeContext) {
        let request = RefreshRequest(credentialID: id, reason: .renewal)
        activity = .asking(forward(request, to: leader, &context))
    }

    /// The keeper does not wait for the answer, so a dead peer cannot take the places that renewals need.
    mutating func lookUp(at peer: Member, _ context: inout NodeContext) {
        forward(RefreshRequest(credentialID: id, reason: .lookup), to: peer, &context)
        let pause = policy.fetchRotates ? context.schedule.closeWatch : Schedule.lookupPause
        inquiry.lookupWasSent(nextAt: context.now + max(pause, context.checkRound))
    }

    /// Whether this node would have to stand in if the last leader did not answer; nobody can for a forced refresh.
    private func reliesOnLeader(for request: RefreshRequest, _ context: NodeContext) -> Bool {
        duty(context) == .ask && request.reason != .forced
    }

    // MARK: Taking in the answer

    /// Takes in another node's answer to a request of ours or of a caller; nil if there was none.
    mutating func forwarded(_ forward: Forward, _ answer: RefreshAnswer?, _ context: NodeContext) {
        if case .asking(let awaited) = activity, awaited == forward {
            activity = .idle
            inquiry.requestEnded(at: context.now)
        }
        let isLookup = forward.request.reason == .lookup
        if isLookup {
            inquiry.lookupEnded(wasAnswered: answer != nil)
        }
        guard let answer else { return }

        // Adopting a credential can change our duty, so this comes first.
        let replacesRecord = !isLookup && reliesOnLeader(for: forward.request, context)
        if case .token(let grant) = answer {
            let theirs = grant.credential.localized(senderTime: grant.time, sentAt: forward.sentAt)
            if shouldAdopt(theirs, inAnswerTo: forward.request) {
                adopt(theirs, context)
            }
        }
        if replacesRecord {
            heardFromLeader(answer, to: forward.request, context)
        }
    }

    /// Whether a credential that another node sent is at least as new as ours.
    private func shouldAdopt(_ theirs: Credential, inAnswerTo request: RefreshRequest) -> Bool {
        guard theirs.isProvisional || isProvisional else { return theirs.outranks(current) }

        // There are no versions to compare. But the answer is at least as new as what we said we held, so it is safe
        // if we still hold that; see `RefreshRequest.held`.
        guard !policy.fetchRotates, theirs.matches(spec) else { return false }
        guard request.held == ownCredential?.fingerprint else { return false }

        // A peer may know less about a ticket's life than we do.
        if request.reason == .lookup, let current, current.token == theirs.token {
            return theirs.expiresAt > current.expiresAt
        }
        return true
    }

    /// Does with the last leader's answer what a follower otherwise does with the record.
    private mutating func heardFromLeader(_ answer: RefreshAnswer, to request: RefreshRequest, _ context: NodeContext) {
        switch answer {
        case .token(let grant) where grant.credential.matches(spec):
            if current?.token == grant.credential.token {
                takeLeadersVerdict(failure: nil, context)
            }
        case .token, .unknownApp, .lacksParentToken:
            inquiry.leaderIsUnable(until: context.now + Schedule.answerWait)
        case .unreachable(_, let retryAfter) where answer.showsInability:
            inquiry.leaderIsUnable(until: context.now + max(retryAfter, Schedule.answerWait))
        case .refused(let failure, _), .unreachable(let failure, _):
            // A report may also fail because WeChat refuses to check, so only a renewal tells how the token stands.
            if request.reason == .renewal {
                takeLeadersVerdict(failure: failure, context)
            } else {
                inquiry.askLeaderSoon()
            }
        case .tooSoon, .noLeader, .timedOut, .tooManyWaiting, .nothingToOffer:
            break
        }
    }

    /// `failure` is why the leader's last call failed; nil if it did not.
    private mutating func takeLeadersVerdict(failure: FetchFailure?, _ context: NodeContext) {
        retry.takeOverLeadersFailure(failure)
        liveness.takeLeadersVerdict(isDead: failure?.isTokenDead == true)
        isAwaited = false
        watch.leaderAnswered(context)
        inquiry.leaderAnswered(hasLeftUsWithoutCredential: trustedCredential(at: context.now) == nil, context)
    }
}
