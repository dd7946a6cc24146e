import Basics

/// What a node knows, copied out of its loop.
///
/// Reads, health checks, the status page and alarms are all computed from a snapshot on the asker's thread, so no
/// number of questions can delay the lease. Whatever depends on time is judged at the moment of the question.
package struct Snapshot: Sendable {
    /// `Node.state` after the last event.
    package var node: NodeState
    /// Every credential, kept up to date by the `publish` actions.
    package var apps: [AppState]
    /// Whether the store is a file, so that alarms must not mention Redis.
    package var isSingleNode = false
    /// Alarms about what the core does not see: gateway calls, reloads and certificates.
    package var shellAlarms: [Alarm] = []

    /// Puts the two parts together.
    package init(node: NodeState, apps: [AppState]) { (self.node, self.apps) = (node, apps) }

    /// How the node is doing; takes time in proportion to the number of apps.
    package func health(at now: Instant) -> NodeHealth {
        let ill = apps.indices.filter { !apps[$0].isWell(at: now) }
        return NodeHealth(
            node: node.me.name,
            role: node.isLeader(at: now) ? .leader : .follower,
            leader: node.leader(at: now)?.name,
            epoch: node.epoch,
            leaseLeft: node.leader(at: now).map { _ in node.leaseEnd - now },
            isStoreReachable: node.isStoreReachable,
            storeRefusal: node.storeRefusal,
            syncAge: node.confirmedAt.map { (now - $0).atLeastZero },
            reasonsNotReady: reasonsNotReady(at: now),
            isStale: now >= node.staleAt,
            appCount: apps.count { $0.app.owner == nil },
            ill: ill.prefix(NodeHealth.mostIll).map { apps[$0].status(at: now) },
            illCount: Set(ill.map { apps[$0].app.owner ?? apps[$0].app.id }).count
        )
    }

    /// The whole cluster as this node sees it.
    package func status(at now: Instant) -> NodeStatus {
        NodeStatus(
            health: health(at: now),
            me: node.me,
            uptime: now.sinceOrigin,
            members: node.members,
            apps: apps.map { $0.status(at: now) },
            alarms: alarms(at: now)
        )
    }

    /// What a person should look at; see `NodeState.reportsOnApps` for who reports on apps and missing nodes.
    package func alarms(at now: Instant) -> [Alarm] {
        guard !node.isDraining else { return [] }
        var alarms = reasonsNotReady(at: now).prefix(1).map(Alarm.notReady) + shellAlarms
        if let refusal = node.storeRefusal {
            alarms.append(isSingleNode ? .stateFile(refusal) : .storeRefuses(refusal))
        } else if !node.isStoreReachable {
            alarms.append(isSingleNode ? .stateFile(nil) : .storeUnreachable(cause: node.tickError))
        } else if node.leader(at: now) == nil {
            alarms.append(.noLeader)
        }
        if now < node.foreignDataUntil { alarms.append(.foreignWriting) }
        if let namesake = node.namesake, now < namesake.until {
            alarms.append(.nameContested(address: namesake.address))
        }
        if node.reportsOnApps(at: now) { alarms += clusterAlarms(at: now) }
        // The leader is the yardstick: a node that differs from it says so.
        if let leader = node.holder { alarms += node.comparison.alarmsByPeer[leader.name, default: []] }
        return alarms
    }

    /// The alarms about apps and missing nodes, whether or not this node leads.
    package func clusterAlarms(at now: Instant) -> [Alarm] {
        let missing = node.members.filter(\.isMissing).map { Alarm.nodeMissing($0.member.name, silence: $0.silence) }
        // A ticket cannot be fetched without its app's token, and one alarm is enough for both.
        let tokenless = Set(apps.lazy.filter { !$0.works(at: now) }.map(\.app.id))
        let reported = apps.lazy.filter { $0.app.owner.map(tokenless.contains) != true }
        return missing + reported.flatMap { $0.alarms(isSingleNode: isSingleNode, at: now) }
    }

    private func reasonsNotReady(at now: Instant) -> [NodeHealth.ReasonNotReady] {
        // A node that starts during an outage of the store gets no classic token. Callers are better off at the other
        // nodes until those have none either.
        let hasGivenUpOnStore = node.isWithoutStore && now.sinceOrigin >= Schedule.classicLife
        func isAwaited(_ state: AppState) -> Bool {
            state.isAwaited && !(hasGivenUpOnStore && state.app.line == .classic)
        }
        return NodeHealth.ReasonNotReady.allCases.filter { reason in
            switch reason {
            case .draining: node.isDraining
            case .stuck: now - node.lastEventAt >= Schedule.stuckAfter
            case .starting: node.confirmedAt == nil && apps.contains(where: isAwaited)
            case .appsNotAskedYet: node.awaitsLeader && apps.contains(where: isAwaited)
            case .noValidToken: !apps.contains { $0.app.owner == nil && $0.isValid(at: now) }
            case .outOfStep: apps.contains(where: \.isOutOfStep)
            }
        }
    }
}

/// The part of a snapshot that does not grow with the number of apps.
package struct NodeState: Sendable {
    /// This node.
    package var me: Member
    /// The current term.
    package var epoch: Epoch = 0
    /// All nodes by name, including this one and those that are missing.
    package var members: [SeenMember] = []
    /// When the store last confirmed everything this node knows.
    package var confirmedAt: Instant?
    /// Whether the process is shutting down.
    package var isDraining = false
    /// When the loop last ran.
    package var lastEventAt = Instant.origin

    /// How the other nodes' configurations differ from this node's.
    package var comparison = Comparison()
    /// Whether the store has been away for more than a moment.
    package var isWithoutStore = false

    var holder: Member?
    var leaseEnd = Instant.origin
    var isStoreReachable = false
    var storeRefusal: StoreRefusal?
    var tickError: StoreError?
    var foreignDataUntil = Instant.origin
    var namesake: (address: String, until: Instant)?
    /// False once a leader was seen that keeps other apps, and so may never fetch ours.
    var awaitsLeader = true

    /// From this moment on, answers say `stale`.
    package var staleAt: Instant { confirmedAt.map { $0 + Schedule.staleAfter } ?? .origin }
    /// The other nodes that could take over.
    package var peers: [Member] { members.filter { !$0.isMissing && $0.member.name != me.name }.map(\.member) }

    /// The node that leads, if its lease was renewed recently enough.
    package func leader(at now: Instant) -> Member? { now < leaseEnd ? holder : nil }
    /// Whether this node leads.
    package func isLeader(at now: Instant) -> Bool { now < leaseEnd && holder?.incarnation == me.incarnation }
    /// Whether it falls to this node to raise the alarms about apps.
    ///
    /// Without the store every node does: none can be sure that another is alive, or serves the same.
    package func reportsOnApps(at now: Instant) -> Bool { isLeader(at: now) || isWithoutStore }
}

/// One credential in a snapshot.
package struct AppState: Equatable, Sendable {
    /// Which one.
    package var app: CredentialKey
    /// The newest one known; it may have expired.
    package var credential: Credential?
    /// Whether the only one known belongs to another account than the configured one, so that `credential` is nil.
    package var isOfAnotherAccount = false
    /// While the token is in doubt, the moment until which it certainly works; `.origin` if it counts as dead.
    package var promisedUntil: Instant?

    /// When the doubt stops being an ordinary call in progress.
    var doubtShowsAt = Instant.never
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// When the next call is due; a follower's core does not know.
    package var nextAttempt: Instant?
    var rotationsToday = 0
    var earlyDeaths = 0
    var lastEarlyDeath: Instant?
    /// Whether WeChat rejects the app's configuration.
    var isStopped = false
    /// Whether the node has heard neither a token nor a failure for this app since it started.
    var isAwaited = false
    /// Whether the store has been away for more than a moment.
    var isWithoutStore = false
    /// Whether the token is dead and the node is isolated.
    ///
    /// Other nodes may have a new one, and a load balancer asks them only if this node answers with an error.
    var isWithheld = false
    /// Whether the node is isolated and cannot check the token, or has found it dead and hears from no other node.
    var isOutOfStep = false

    /// What to serve; nil if there is no valid credential.
    /// - Parameter staleAt: `NodeState.staleAt`.
    package func reading(staleAt: Instant, at now: Instant) -> Reading? {
        guard let credential, isValid(at: now) else { return nil }
        // Dead and with a wrong AppSecret: the secret was most likely reset, and callers need the reason.
        guard works(at: now) || lastFailure?.weChatError?.kind != .wrongSecret else { return nil }
        let promised = min(promisedUntil ?? .never, credential.expiresAt)
        let seconds = (promised - now).wholeSeconds
        return Reading(
            credential: credential,
            expiresIn: now < promised ? max(seconds, promisedUntil == nil ? 0 : 1) : 1,
            isStale: now >= min(staleAt, promised)
        )
    }

    private var servedUntil: Instant {
        guard let credential, !isWithheld else { return .origin }
        guard app.line == .wecom else { return credential.expiresAt }
        // If the last leader dies just as the token ends, we have to wait for its answer before we may fetch.
        let wait = isWithoutStore ? Schedule.answerWait : .zero
        return credential.expiresAt + Schedule.weComGrace + wait
    }

    func isValid(at now: Instant) -> Bool { now < servedUntil }
    /// A dead token is normally still served, in case the verdict was wrong, but operators are told that there is none.
    func works(at now: Instant) -> Bool { isValid(at: now) && promisedUntil != .origin }
    func isWell(at now: Instant) -> Bool { isValid(at: now) && !isInDoubt(at: now) && lastFailure == nil }
    private func isInDoubt(at now: Instant) -> Bool { now >= doubtShowsAt }

    /// The same without its secret.
    package func status(at now: Instant) -> AppStatus {
        let deaths = lastEarlyDeath.map { ExternalRotations(count: earlyDeaths, age: now - $0) }
        return AppStatus(
            app: app.id,
            line: app.line,
            version: credential?.version ?? 0,
            epoch: credential?.epoch ?? 0,
            fingerprint: credential?.fingerprint,
            left: credential.map { works(at: now) ? ($0.expiresAt - now).atLeastZero : .zero },
            life: credential?.life,
            age: credential.map { now - $0.fetchedAt },
            isInDoubt: isInDoubt(at: now),
            lastFailure: lastFailure,
            nextAttempt: nextAttempt.map { ($0 - now).atLeastZero },
            rotationsToday: rotationsToday,
            externalRotations: deaths.flatMap { $0.age < Schedule.day ? $0 : nil }
        )
    }

    func alarms(isSingleNode: Bool, at now: Instant) -> [Alarm] {
        var alarms: [Alarm] = []
        if !works(at: now) {
            var cause = lastFailure
            if lastFailure == nil, isOfAnotherAccount { cause = FetchFailure(.otherAccount) }
            if app.line == .classic, isWithoutStore, !isSingleNode { cause = FetchFailure(.needsStore) }
            alarms.append(.noToken(app.id, cause))
        } else if let credential, app.line == .classic, isWithoutStore, !isSingleNode {
            let left = min(promisedUntil ?? .never, credential.expiresAt) - now
            alarms.append(.classicExpiring(app.id, timeLeft: left.atLeastZero))
        }
        if let lastFailure {
            alarms.append(isStopped ? .stopped(app.id, lastFailure) : .failing(app.id, lastFailure))
        }
        if let lastEarlyDeath, now - lastEarlyDeath < Schedule.earlyDeathMemory {
            alarms.append(.externalRotation(app.id, isSingleNode: isSingleNode))
        }
        return alarms
    }
}

/// A credential as callers get it.
package struct Reading: Equatable, Sendable {
    /// The credential.
    package var credential: Credential
    /// The seconds that a caller may rely on it; 1 if it has been in doubt for too long.
    package var expiresIn: Int64
    /// Whether the node cannot confirm that it is the newest.
    package var isStale: Bool
}
