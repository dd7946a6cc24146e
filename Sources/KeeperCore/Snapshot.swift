/// What a node knows, copied out of its loop.
///
/// Reads, health checks, the status page and alarms are all computed from a snapshot on the asker's thread, so no
/// number of questions can delay the lease. Whatever depends on time is judged at the moment of the question.
public struct Snapshot: Sendable {
    /// `Node.state` after the last event.
    public var node: NodeState
    /// Every credential, kept up to date by the `publish` actions.
    public var apps: [AppState]

    /// Puts the two parts together.
    public init(node: NodeState, apps: [AppState]) { (self.node, self.apps) = (node, apps) }

    /// How the node is doing; takes time in proportion to the number of apps.
    public func health(at now: Instant) -> NodeHealth {
        let ill = apps.indices.filter { !apps[$0].isWell(at: now) }
        return NodeHealth(
            node: node.me.name, role: node.isLeader(at: now) ? .leader : .follower,
            leader: node.leader(at: now)?.name, epoch: node.epoch,
            leaseLeft: node.leader(at: now).map { _ in node.leaseEnd - now },
            isStoreReachable: node.isStoreReachable, storeRefusal: node.storeRefusal,
            syncAge: node.confirmedAt.map { (now - $0).atLeastZero }, reasonsNotReady: reasonsNotReady(at: now),
            isStale: now >= node.staleAt, appCount: apps.count { $0.app.owner == nil },
            ill: ill.prefix(NodeHealth.mostIll).map { apps[$0].status(at: now) },
            illCount: Set(ill.map { apps[$0].app.owner ?? apps[$0].app.id }).count)
    }

    /// The whole cluster as this node sees it.
    public func status(at now: Instant) -> NodeStatus {
        NodeStatus(
            health: health(at: now), me: node.me, uptime: now.sinceOrigin, members: node.members,
            apps: apps.map { $0.status(at: now) }, alarms: alarms(at: now))
    }

    /// What a person should look at; only the leader reports on apps and missing nodes, so nothing is reported twice.
    public func alarms(at now: Instant) -> [Alarm] {
        guard !node.isDraining else { return [] }
        var reasons: [Alarm.Reason] = []
        let notReady = reasonsNotReady(at: now)
        if !notReady.isEmpty { reasons.append(.notReady(notReady)) }
        if let refusal = node.storeRefusal {
            reasons.append(.storeRefuses(refusal))
        } else if !node.isStoreReachable {
            reasons.append(.storeUnreachable)
        } else if node.leader(at: now) == nil {
            reasons.append(.noLeader)
        }
        if now < node.foreignDataUntil { reasons.append(.foreignWriting) }
        if let namesake = node.namesake, now < namesake.until { reasons.append(.nameContested(by: namesake.address)) }
        guard node.isLeader(at: now) else {
            if let leader = node.leader(at: now), leader.appsDigest != node.me.appsDigest {
                reasons.append(.appsDiffer(leader: leader.name))
            }
            return reasons.map { Alarm(nil, $0) }
        }
        return reasons.map { Alarm(nil, $0) } + clusterAlarms(at: now)
    }

    /// The alarms about apps and missing nodes, whether or not this node leads.
    public func clusterAlarms(at now: Instant) -> [Alarm] {
        let missing = node.members.filter(\.isMissing)
        // A ticket cannot be fetched without its app's token, and one alarm is enough for both.
        let tokenless = Set(apps.lazy.filter { !$0.isValid(at: now) }.map(\.app.id))
        return (missing.isEmpty ? [] : [Alarm(nil, .nodeMissing(missing))])
            + apps.lazy.filter { $0.app.owner.map(tokenless.contains) != true }.flatMap { $0.alarms(at: now) }
    }

    private func reasonsNotReady(at now: Instant) -> [NodeHealth.ReasonNotReady] {
        NodeHealth.ReasonNotReady.allCases.filter { reason in
            switch reason {
            case .draining: node.isDraining
            case .stuck: now - node.lastEventAt >= Schedule.stuckAfter
            case .starting: node.confirmedAt == nil && apps.contains(where: \.isAwaited)
            case .appsNotAskedYet: node.awaitsLeader && apps.contains(where: \.isAwaited)
            case .noValidToken: !apps.contains { $0.app.owner == nil && $0.isValid(at: now) }
            case .outOfStep: apps.contains(where: \.isOutOfStep)
            }
        }
    }
}

/// The part of a snapshot that does not grow with the number of apps.
public struct NodeState: Sendable {
    /// This node.
    public var me: Member
    /// The current term.
    public var epoch: Epoch = 0
    /// All nodes by name, including this one and those that are missing.
    public var members: [SeenMember] = []
    /// When the store last confirmed everything this node knows.
    public var confirmedAt: Instant?
    /// Whether the process is shutting down.
    public var isDraining = false
    /// When the loop last ran.
    public var lastEventAt = Instant.origin

    var holder: Member?
    var leaseEnd = Instant.origin
    var isStoreReachable = false
    var storeRefusal: StoreRefusal?
    var foreignDataUntil = Instant.origin
    var namesake: (address: String, until: Instant)?
    /// False once a leader was seen that keeps other apps, and so may never fetch ours.
    var awaitsLeader = true

    /// From this moment on, answers say `stale`.
    public var staleAt: Instant { confirmedAt.map { $0 + Schedule.staleAfter } ?? .origin }
    /// The other nodes that could take over.
    public var peers: [Member] { members.filter { !$0.isMissing && $0.member.name != me.name }.map(\.member) }

    /// The node that leads, if its lease was renewed recently enough.
    public func leader(at now: Instant) -> Member? { now < leaseEnd ? holder : nil }
    /// Whether this node leads.
    public func isLeader(at now: Instant) -> Bool { now < leaseEnd && holder?.incarnation == me.incarnation }
}

/// One credential in a snapshot.
public struct AppState: Equatable, Sendable {
    /// Which one.
    public var app: AppSettings
    /// The newest one known; it may have expired.
    public var credential: Credential?
    /// While the token is in doubt, the moment until which it certainly works.
    public var promisedUntil: Instant?

    /// When the doubt stops being an ordinary call in progress.
    var doubtShowsAt = Instant.never
    var trouble: Trouble?
    var nextAttempt: Instant?
    var rotationsToday = 0
    var earlyDeaths = 0
    var lastEarlyDeath: Instant?
    /// Whether WeChat rejects the app's configuration.
    var isStopped = false
    /// Whether the node has heard neither a token nor a failure for this app since it started.
    var isAwaited = false
    /// Whether the node is isolated and could not confirm that the token works.
    var isOutOfStep = false

    /// What to serve; nil if there is no valid credential.
    /// - Parameter staleAt: `NodeState.staleAt`.
    public func reading(staleAt: Instant, at now: Instant) -> Reading? {
        guard let credential, isValid(at: now) else { return nil }
        let promised = min(promisedUntil ?? .never, credential.expiresAt)
        let end = now < promised ? promised : servedUntil
        let seconds = (end - now).wholeSeconds
        return Reading(
            credential: credential, expiresIn: now < promised ? max(seconds, promisedUntil == nil ? 0 : 1) : 1,
            isStale: now >= min(staleAt, promised),
            until: min(end - .seconds(seconds), now < staleAt ? staleAt : .never))
    }

    private var servedUntil: Instant {
        credential.map { app.line == .wecom ? $0.expiresAt + Schedule.weComGrace : $0.expiresAt } ?? .origin
    }

    func isValid(at now: Instant) -> Bool { now < servedUntil }
    func isWell(at now: Instant) -> Bool { isValid(at: now) && !isInDoubt(at: now) && trouble == nil }
    private func isInDoubt(at now: Instant) -> Bool { now >= doubtShowsAt }

    func status(at now: Instant) -> AppStatus {
        let deaths = lastEarlyDeath.map { ExternalRotations(count: earlyDeaths, age: now - $0) }
        return AppStatus(
            app: app.id, line: app.line, version: credential?.version ?? 0, epoch: credential?.epoch ?? 0,
            fingerprint: credential?.fingerprint, left: credential.map { ($0.expiresAt - now).atLeastZero },
            life: credential?.life, age: credential.map { now - $0.fetchedAt }, isInDoubt: isInDoubt(at: now),
            trouble: trouble, nextAttempt: nextAttempt.map { ($0 - now).atLeastZero }, rotationsToday: rotationsToday,
            externalRotations: deaths.flatMap { $0.age < Schedule.day ? $0 : nil })
    }

    func alarms(at now: Instant) -> [Alarm] {
        var reasons: [Alarm.Reason] = isValid(at: now) ? [] : [.noToken]
        if let trouble { reasons.append(isStopped ? .stopped(trouble) : .failing(trouble)) }
        if let lastEarlyDeath, now - lastEarlyDeath < Schedule.earlyDeathMemory {
            reasons.append(.externalRotation(ExternalRotations(count: earlyDeaths, age: now - lastEarlyDeath)))
        }
        return reasons.map { Alarm(app.id, $0) }
    }
}

/// A credential as callers get it.
public struct Reading: Equatable, Sendable {
    /// The credential.
    public var credential: Credential
    /// The seconds that a caller may rely on it; 1 if it has been in doubt for too long.
    public var expiresIn: Int64
    /// Whether the node cannot confirm that it is the newest.
    public var isStale: Bool
    /// Time alone does not change this reading before then; at most a second away.
    public var until: Instant
}
