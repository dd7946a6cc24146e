import Basics

/// A copy of a node's state for use outside its loop.
///
/// Reads, health checks, the console and alarms are all computed from a snapshot on the caller's thread, so heavy
/// traffic cannot delay lease renewal. Anything that depends on time is evaluated at the time of the request.
package struct Snapshot: Sendable {
    /// `Node.state` after the last event.
    package var node: NodeState
    package private(set) var credentials: [CredentialID: CredentialState] = [:]
    /// Whether the store is a file, so that alarms must not mention Redis.
    package var isSingleNode = false
    /// Whether the cluster may have apps and clients that this node has never seen.
    package var directoryMayBeIncomplete = false
    /// Whether any app has callbacks.
    package var receivesCallbacks = false

    /// The app that each current and previous token belongs to.
    ///
    /// It is keyed by fingerprint, so that previous tokens do not have to be kept.
    private var tokenOwners: [Fingerprint: AppID] = [:]

    package init(node: NodeState, credentials: [CredentialState]) {
        self.node = node
        self.credentials.reserveCapacity(credentials.count)
        for state in credentials {
            upsert(state)
        }
    }

    // MARK: Writing

    /// Applies `publish`, `publishAll` and `unpublish`, and ignores all other actions.
    package mutating func apply(_ action: Action) {
        switch action {
        case .publish(let state):
            upsert(state)
        case .publishAll(let states):
            for state in states {
                upsert(state)
            }
        case .unpublish(let id):
            remove(id)
        case .send, .call, .probe, .askForQuota, .forward, .requestStatus, .checkWeChat, .checkAddress, .respond, .note:
            break
        }
    }

    /// Inserts or updates a credential's state.
    ///
    /// It skips unchanged state, because any write copies the whole table while a reader still holds a snapshot.
    package mutating func upsert(_ state: CredentialState) {
        if credentials[state.id] != state {
            remove(state.id)
            credentials[state.id] = state
        }
        // Two apps for the same WeCom application share their token. Claim it even if the state is unchanged, in case
        // the other app owned it and has been removed.
        for token in state.recentTokens where tokenOwners[token] == nil {
            tokenOwners[token] = state.id.app
        }
    }

    private mutating func remove(_ id: CredentialID) {
        guard let state = credentials.removeValue(forKey: id) else { return }
        for token in state.recentTokens where tokenOwners[token] == id.app {
            tokenOwners[token] = nil
        }
    }

    // MARK: Reading

    /// Returns the token or ticket to serve, or the reason why there is none.
    ///
    /// A successful read takes one dictionary lookup.
    package func read(_ id: CredentialID, at now: Instant) -> TokenReading {
        guard let state = credentials[id] else { return .unknownApp }
        if let reading = state.reading(staleAt: node.staleAt, at: now) { return .token(reading) }

        let blocked = missingParent(of: id, at: now) ?? state
        let nextAttempt = blocked.nextAttempt ?? now
        return .missing(unavailability(to: blocked, at: now), retryAfter: max(nextAttempt - now, .seconds(1)))
    }

    /// Returns the app that owns the token, if the token is current or was replaced less than `overlap` ago.
    package func owner(of token: Fingerprint, overlap: Duration, at now: Instant) -> AppID? {
        guard let app = tokenOwners[token], let state = credentials[CredentialID(app)] else { return nil }
        guard let current = state.credential else { return nil }

        let end = token == current.fingerprint ? current.expiresAt : state.firstFetchedAt + overlap
        return now < end ? app : nil
    }

    /// For a ticket, the state of its app's token if that cannot be served either.
    private func missingParent(of id: CredentialID, at now: Instant) -> CredentialState? {
        guard let parentID = id.parent, let parent = credentials[parentID] else { return nil }
        return parent.reading(staleAt: node.staleAt, at: now) == nil ? parent : nil
    }

    private func unavailability(to state: CredentialState, at now: Instant) -> Unavailability? {
        if let failure = state.lastFailure { return .fetchFailed(failure) }
        guard !node.isDraining else { return nil }
        if let alarm = storeOrLeaseAlarm(at: now) { return .alarm(alarm) }

        // A leader with other apps may never fetch this one.
        let hasLeadersApps = node.holder?.appsDigest == node.me.appsDigest
        return hasLeadersApps ? nil : differenceFromLeader.map(Unavailability.alarm)
    }

    // MARK: Health

    /// The node's health, computed in time proportional to the number of apps.
    package func health(at now: Instant) -> NodeHealth {
        let leader = node.leader(at: now)
        let unhealthyApps = Set(credentials.values.lazy.filter { $0.condition(at: now) != .healthy }.map(\.id.app))
        return NodeHealth(
            node: node.me.name,
            role: node.isLeader(at: now) ? .leader : .follower,
            leader: leader?.name,
            epoch: node.epoch,
            leaseLeft: leader == nil ? nil : node.leaseEnd - now,
            isStoreReachable: node.isStoreReachable,
            storeRejection: node.storeRejection,
            syncAge: node.confirmedAt.map { (now - $0).atLeastZero },
            reasonsNotReady: reasonsNotReady(at: now),
            faults: node.me.faults,
            isStale: now >= node.staleAt,
            appCount: credentials.keys.count { !$0.isTicket },
            unhealthyAppCount: unhealthyApps.count
        )
    }

    /// The whole cluster as this node sees it.
    package func status(at now: Instant) -> NodeOverview {
        NodeOverview(
            health: health(at: now),
            me: node.me,
            uptime: now.sinceOrigin,
            credentials: credentials.keys.sorted().compactMap { credentials[$0]?.status(at: now) }
        )
    }

    /// Whether any app has a valid token.
    package func hasToken(at now: Instant) -> Bool {
        credentials.values.contains { !$0.id.isTicket && $0.isValid(at: now) }
    }

    /// Why callers should use other nodes, computed in time proportional to the number of apps.
    package func reasonsNotReady(at now: Instant) -> [NodeHealth.ReasonNotReady] {
        NodeHealth.ReasonNotReady.allCases.filter { reason in
            switch reason {
            case .draining: node.isDraining
            case .stuck: now - node.lastEventAt >= Schedule.stuckAfter
            case .starting: node.confirmedAt == nil && awaitsAnyToken(at: now)
            case .awaitingChanges: directoryMayBeIncomplete
            case .awaitingTokens: node.awaitsLeader && awaitsAnyToken(at: now)
            case .noValidToken: hasNothingToServe(at: now)
            case .outOfSync: credentials.values.contains(where: \.isOutOfSync)
            case .degraded: node.defersToPeers
            }
        }
    }

    /// Whether the node has apps but no valid token, and is not needed for callbacks either.
    ///
    /// A node without apps is ready, because the load balancer must let through the request that adds the first app.
    private func hasNothingToServe(at now: Instant) -> Bool {
        guard !credentials.isEmpty, !hasToken(at: now) else { return false }
        return !receivesCallbacks || mayClusterHaveToken(at: now)
    }

    /// Whether the leader may have a token that this node lacks or, if there is no leader, whether any peer may.
    private func mayClusterHaveToken(at now: Instant) -> Bool {
        if node.isLeader(at: now) { return false }
        if let leader = node.leader(at: now) { return leader.hasToken }

        let isCutOff = node.view.peers.isEmpty && node.view.members.contains(where: \.mayBeRunning)
        return isCutOff || node.view.peers.contains(where: \.status.hasToken)
    }

    /// Whether any app is still waiting for its first token or failure.
    ///
    /// A node that starts during a store outage can get classic tokens only from its peers. Until it does, it is not
    /// ready, so that callers use the other nodes. This lasts until those nodes' tokens must have expired too.
    private func awaitsAnyToken(at now: Instant) -> Bool {
        let hasGivenUpOnStore = node.isStoreUnavailable && now.sinceOrigin >= Schedule.classicLifetime
        return credentials.values.contains { state in
            let cannotBeFetched = hasGivenUpOnStore && state.policy.fetchRotates
            return state.isAwaited && !cannotBeFetched
        }
    }

    // MARK: Alarms

    /// The faults that this node knows of.
    package func alarms(at now: Instant) -> [ClusterAlarm] {
        guard !node.isDraining else { return [.notReady(.draining)] }

        // Each fault has an alarm of its own.
        var alarms = reasonsNotReady(at: now).filter { $0 != .degraded }.map(ClusterAlarm.notReady)
        if let alarm = storeOrLeaseAlarm(at: now) {
            alarms.append(alarm)
        }
        if now < node.foreignDataUntil {
            alarms.append(.foreignData)
        }
        if let duplicate = node.duplicateName, now < duplicate.until {
            alarms.append(.duplicateNodeName(address: duplicate.address))
        }
        if !node.differingPeers.isEmpty {
            alarms.append(.nodesDiffer(node: node.me.name, peers: node.differingPeers))
        }
        return alarms + appAlarms(at: now)
    }

    package func credentialsInDoubt(at now: Instant) -> [CredentialID] {
        credentials.values.filter { $0.condition(at: now) == .inDoubt }.map(\.id).sorted()
    }

    private func appAlarms(at now: Instant) -> [ClusterAlarm] {
        var alarmsByID: [CredentialID: [ClusterAlarm]] = [:]
        for (id, state) in credentials {
            // A ticket cannot be fetched without its app's token, and one alarm is enough for both.
            if let parent = id.parent, credentials[parent]?.isUsable(at: now) == false { continue }

            let alarms = state.alarms(isSingleNode: isSingleNode, isOutageLocal: node.isOutageLocal, at: now)
            if !alarms.isEmpty {
                alarmsByID[id] = alarms
            }
        }
        return alarmsByID.sorted { $0.key < $1.key }.flatMap(\.value)
    }

    private func storeOrLeaseAlarm(at now: Instant) -> ClusterAlarm? {
        if node.isOutageLocal, let error = node.tickError {
            return .localOutage(node: node.me.name, cause: error)
        }
        if let rejection = node.storeRejection {
            return isSingleNode ? .stateFile(rejection) : .storeRejecting(rejection)
        }
        if !node.isStoreReachable {
            return isSingleNode ? .stateFile(nil) : .storeUnreachable(cause: node.tickError)
        }
        // `node.storeRejection` clears after a handover, but only because a follower announces nothing.
        if !isSingleNode, let rejection = credentials.values.compactMap(\.storeRejection).first {
            return .storeRejecting(rejection)
        }
        return node.leader(at: now) == nil ? .noLeader : nil
    }

    private var differenceFromLeader: ClusterAlarm? {
        guard let leader = node.holder, node.differingPeers.contains(leader.name) else { return nil }
        return .nodesDiffer(node: node.me.name, peers: [leader.name])
    }
}
