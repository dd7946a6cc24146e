import Basics

/// Collects the members' statuses, and turns them into the `ClusterView`.
///
/// A status arrives in two ways: in the member's heartbeat, and in response to a request that every node sends about
/// once a second. So a node still sees its peers after losing either Redis or its direct links.
struct MemberTracker {
    private struct Report {
        var status: NodeStatus
        /// The status is no older than this.
        var time: Instant
    }

    /// Our status requests to one member.
    private struct Link {
        var isWaiting = false
        var askedAt = Instant.origin
        var lastResponse: Report?
        /// Why the last request failed, or nil if it succeeded.
        var error: PeerFailure?
        /// The number of consecutive requests that failed while the member was sending heartbeats.
        var unexplainedFailures = 0
    }

    /// Bounds the open connections, because the roster may list many nodes that are long gone.
    private static let maxRequestsToAbsentMembers = 4
    private static let failuresBeforeAlarm = 3

    var roster = Roster()
    /// How far the clock of the roster's times is ahead of ours.
    var storeOffset = Duration.zero

    private var heartbeats: [SeenMember] = []
    private var heartbeatsReadAt = Instant.origin
    private var links: [NodeName: Link] = [:]

    // MARK: The view

    func view(of me: NodeStatus, isStoreUnavailable: Bool, at now: Instant) -> ClusterView {
        // A node's first heartbeat may arrive before its roster entry does.
        let beating = heartbeats.filter { !$0.isMissing }.map(\.status.name)
        let names = Set(roster.entries.keys + beating + [me.name])

        var own = ClusterMember(me, state: .up)
        own.hasHeartbeat = !isStoreUnavailable
        own.crashAges = roster.entries[me.name]?.crashAges(at: now + storeOffset) ?? []

        let members = names.sorted().compactMap { name in
            name == me.name ? own : member(named: name, isStoreUnavailable: isStoreUnavailable, at: now)
        }
        return ClusterView(of: me.name, members: members)
    }

    /// Returns nil if the node has been removed.
    private func member(named name: NodeName, isStoreUnavailable: Bool, at now: Instant) -> ClusterMember? {
        let entry = roster.entries[name]
        let link = links[name] ?? Link()
        let seen = heartbeats.first { $0.status.name == name }
        let heartbeat = seen.map { Report(status: $0.status, time: heartbeatsReadAt - $0.silence) }
        let latest = [heartbeat, link.lastResponse].compactMap(\.self).max { $0.time < $1.time }

        let hasHeartbeat = !isStoreUnavailable && seen?.isMissing == false
        let isResponding = link.lastResponse != nil && link.error == nil

        var member: ClusterMember
        if let latest, hasHeartbeat || isResponding, !roster.hasEnded(latest.status) {
            member = ClusterMember(latest.status, state: latest.status.isDraining ? .stopped : .up)
            member.hasHeartbeat = hasHeartbeat
            member.isResponding = isResponding
            member.requestError = link.unexplainedFailures >= Self.failuresBeforeAlarm ? link.error : nil
        } else {
            guard entry?.phase != .removed, let status = roster.member(name) ?? latest?.status else { return nil }
            let state = isStoreUnavailable ? .unknown : Self.stateOfAbsentMember(entry, lastHeartbeat: seen)
            member = ClusterMember(status, state: state)
            member.mayBeRunning = state == .unknown && entry?.phase == .running
            member.hasCrashed = state == .lost && (entry?.phase == .crashed || seen?.hasCrashed == true)
            member.unqueuedEvents = roster.unqueuedEvents(of: name)
        }

        let recordedAt = entry.map { $0.changedAt - storeOffset }
        let lastSeen = latest?.time ?? recordedAt ?? now
        member.silence = (now - lastSeen).atLeastZero
        member.crashAges = entry?.crashAges(at: now + storeOffset) ?? []
        return member
    }

    private static func stateOfAbsentMember(_ entry: Roster.Entry?, lastHeartbeat: SeenMember?) -> ClusterMember.State {
        switch entry?.phase {
        case .stopped, .removed: .stopped
        case .lost, .crashed: .lost
        // Without even an old heartbeat, the node has only just joined, or the store has only just lost its data.
        case .running, nil: lastHeartbeat == nil ? .unknown : .lost
        }
    }

    // MARK: Collecting statuses

    mutating func observe(heartbeats: [SeenMember], readAt: Instant) {
        self.heartbeats = heartbeats
        heartbeatsReadAt = readAt
    }

    /// Sends the status requests that are due.
    mutating func poll(_ context: inout NodeContext) {
        let view = context.view
        for name in links.keys where view[name] == nil {
            links[name] = nil
        }
        for peer in view.peers {
            askIfDue(peer.status, &context)
        }

        // Absent members take turns, beginning with those that were seen last.
        let absent = view.members.filter { $0.state != .up }
        let idle = absent.filter { links[$0.name]?.isWaiting != true }
        let waitingCount = absent.count - idle.count
        let queue = idle.sorted { (askedAt($0), $0.silence) < (askedAt($1), $1.silence) }
        for next in queue.prefix(max(Self.maxRequestsToAbsentMembers - waitingCount, 0)) {
            askIfDue(next.status, &context)
        }
    }

    mutating func requestEnded(to name: NodeName, _ response: StatusResponse, _ context: NodeContext) {
        guard var link = links[name] else { return }
        link.isWaiting = false

        switch response {
        case .status(let member):
            link.lastResponse = Report(status: member, time: link.askedAt)
            link.error = nil
            link.unexplainedFailures = 0
        case .failed(let error):
            // `hasHeartbeat` alone is not enough, because it stays true for a few seconds after a node has died.
            let isAlive = context.view[name].map { $0.hasHeartbeat && $0.silence < Schedule.statusTimeout } == true
            link.error = error
            link.unexplainedFailures = isAlive ? link.unexplainedFailures + 1 : 0
        }
        links[name] = link
    }

    private func askedAt(_ member: ClusterMember) -> Instant { links[member.name]?.askedAt ?? .origin }

    private mutating func askIfDue(_ member: NodeStatus, _ context: inout NodeContext) {
        if let link = links[member.name], link.isWaiting || context.now < link.askedAt + Schedule.statusPeriod {
            return
        }
        links[member.name, default: Link()].isWaiting = true
        links[member.name]?.askedAt = context.now
        context.actions.append(.requestStatus(member))
    }
}

/// The result of asking a member for its status.
package enum StatusResponse: Sendable {
    case status(NodeStatus)
    case failed(PeerFailure)
}

/// Why a request to another node got no authenticated response.
package struct PeerFailure: Error, Hashable, Sendable {
    package let reason: Excerpt
    /// Whether the TLS handshake failed, which needs different advice than a network error.
    package let isHandshakeFailure: Bool

    package init(_ reason: String, isHandshakeFailure: Bool = false) {
        self.reason = Excerpt(reason)
        self.isHandshakeFailure = isHandshakeFailure
    }
}
