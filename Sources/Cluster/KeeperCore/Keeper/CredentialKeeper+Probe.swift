extension CredentialKeeper {
    /// Whether the next routine check is a fetch instead of a probe.
    var watchesByFetching: Bool {
        switch policy.watchMethod {
        case .fetch: true
        case .probeOrElseFetch: watch.failedProbes > 0
        case .probe, .unwatched: false
        }
    }

    /// Whether probes keep failing, and there is no other way to check the token.
    var cannotBeWatched: Bool { policy.watchMethod == .probe && watch.failedProbes >= Schedule.failedProbesBeforeAlarm }

    /// Whether to let another node try when WeChat rejects a probe because of our IP address.
    ///
    /// That is not worth it if only a routine check is affected, or if this node can still fetch a new token.
    var dependsOnProbe: Bool { demand.hasReport && !policy.anyAddressMayFetch }

    /// Schedules an extra check at `time` or soon after.
    mutating func check(at time: Instant, _ schedule: Schedule) {
        watch.requestExtraCheck(at: time, schedule)
        if policy.fetchRotates {
            polling.restartLookups(at: time)
        }
    }

    mutating func probe(_ context: inout NodeContext) {
        guard let current else { return }
        activity = .probing(current.fingerprint, isReported: demand.hasReport)
        let probe = Action.Probe(
            credentialID: id,
            account: current.account,
            token: current.token,
            deadline: context.callDeadline
        )
        context.actions.append(.probe(probe))
    }

    mutating func probed(_ outcome: ProbeOutcome, _ context: inout NodeContext) {
        guard case .probing(let fingerprint, let isReported) = activity else { return }
        activity = .idle
        // The token may have been replaced during the probe.
        guard let current, current.fingerprint == fingerprint else { return }

        let watchesClosely = context.situation.isIsolated && policy.fetchRotates
        watch.probeEnded(outcome, watchesClosely: watchesClosely, context)
        if case .dead = outcome {
            watch.clearVerdict()
        } else if isReported {
            watch.noteVerdict(failure: outcome.failure, at: context.now)
        }

        switch outcome {
        case .alive:
            foundAlive(context)
        case .dead(let errcode):
            foundDead(current, errcode: errcode, &context)
        case .rejected:
            // Trust the caller's report, unless a rotation would end the previous token while it is still in use.
            let isHarmless = !policy.fetchRotates || context.now - current.fetchedAt >= context.schedule.overlap
            if isReported, isHarmless, duty(context).callsWeChat {
                liveness.noteExplainedDeath()
            }
        case .inconclusive(let failure):
            // Trust the caller's report here too, because a fetch may succeed even though probes cannot.
            if isReported, policy.anyAddressMayFetch, failure.contact == .addressRejected {
                liveness.noteExplainedDeath()
            }
        }

        // Operators should know that the token cannot be checked.
        if cannotBeWatched, context.situation.isLeader {
            retry.probesKeepFailing(with: outcome.failure)
        }
    }

    /// Clears the failure of a forced refresh or a check, unless an upcoming fetch will clear it.
    private mutating func foundAlive(_ context: NodeContext) {
        let isRenewalDue = context.now >= renewalTime(context.schedule)
        let isFetchComing = policy.watchMethod == .fetch || liveness.isInDoubt || isRenewalDue
        if !isFetchComing {
            retry.tokenProvedAlive()
        }
    }

    private mutating func foundDead(_ credential: Credential, errcode: Int, _ context: inout NodeContext) {
        // Without the store, a node cannot know whether another one has replaced the token.
        let knowsAllCalls = duty(context) == .lead && !credential.isProvisional
        let hasExpired = credential.expiresAt <= context.now

        if liveness.isInDoubt {
            liveness.noteExplainedDeath()
            context.note(.foundDead(id))
        } else if hasExpired || !knowsAllCalls {
            liveness.noteExplainedDeath()
        } else {
            liveness.noteEarlyDeath(at: context.now)
            context.note(.diedEarly(id, errcode: errcode))
        }
    }
}
