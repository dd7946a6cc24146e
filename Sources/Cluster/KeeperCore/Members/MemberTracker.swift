import Basics

/// Collects the members' statuses, and turns them into the `ClusterView`.
///
/// A status arrives in two ways: in the member's heartbeat, and in response to a request that every node sends about
/// once a second. So a node still sees its peers after losing either Redis or its direct links.
struct MemberTracker {
    private struct Report {
        var member: Member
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

    func view(of me: Member, isStoreUnavailable: Bool, at now: Instant) -> ClusterView {
        // A node's first heartbeat may arrive before its roster entry does.
        let beating = heartbeats.filter { !$0.isMissing }.map(\.member.name)
        let names = Set(roster.entries.keys + beating + [me.name])

        var own = MemberStatus(me, state: .up)
        own.hasHeartbeat = !isStoreUnavailable
        own.crashAges = roster.entries[me.name]?.crashAges(at: now + storeOffset) ?? []

        let members = names.sorted().compactMap { name in
            name == me.name ? own : status(of: name, isStoreUnavailable: isStoreUnavailable, at: now)
        }
        return ClusterView(of: me.name, members: members)
    }

    /// Returns nil if the node has been removed.
    private func status(of name: NodeName, isStoreUnavailable: Bool, at now: Instant) -> MemberStatus? {
        let entry = roster.entries[name]
        let link = links[name] ?? Link()
        let seen = heartbeats.first { $0.member.name == name }
        let heartbeat = seen.map { Report(member: $0.member, time: heartbeatsReadAt - $0.silence) }
        let latest = [heartbeat, link.lastResponse].compactMap(\.self).max { $0.time < $1.time }

        let hasHeartbeat = !isStoreUnavailable && seen?.isMissing == false
        let isResponding = link.lastResponse != nil && link.error == nil

        var status: MemberStatus
        if let latest, hasHeartbeat || isResponding, !roster.hasEnded(latest.member) {
            status = MemberStatus(latest.member, state: latest.member.isDraining ? .stopped : .up)
            status.hasHeartbeat = hasHeartbeat
            status.isResponding = isResponding
            status.requestError = link.unexplainedFailures >= Self.failuresBeforeAlarm ? link.error : nil
        } else {
            guard entry?.phase != .removed, let member = roster.member(name) ?? latest?.member else { return nil }
            let state = isStoreUnavailable ? .unknown : Self.stateOfAbsentMember(entry, lastHeartbeat: seen)
            status = MemberStatus(member, state: state)
            status.mayBeRunning = state == .unknown && entry?.phase == .running
            status.hasCrashed = state == .lost && (entry?.phase == .crashed || seen?.hasCrashed == true)
            status.unqueuedEvents = roster.unqueuedEvents(of: name)
        }

        let recordedAt = entry.map { $0.changedAt - storeOffset }
        let lastSeen = latest?.time ?? recordedAt ?? now
        status.silence = (now - lastSeen).atLeastZero
        status.crashAges = entry?.crashAges(at: now + storeOffset) ?? []
        return status
    }

    private static func stateOfAbsentMember(_ entry: Roster.Entry?, lastHeartbeat: SeenMember?) -> MemberStatus.State {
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
            askIfDue(peer.member, &context)
        }

        // Absent members take turns, beginning with those that were seen last.
        let absent = view.members.filter { $0.state != .up }
        let idle = absent.filter { links[$0.name]?.isWaiting != true }
        let waitingCount = absent.count - idle.count
        let queue = idle.sorted { (askedAt($0), $0.silence) < (askedAt($1), $1.silence) }
        for next in queue.prefix(max(Self.maxRequestsToAbsentMembers - waitingCount, 0)) {
            askIfDue(next.member, &context)
        }
    }

    mutating func requestEnded(to name: NodeName, _ response: StatusResponse, _ context: NodeContext) {
        guard var link = links[name] else { return }
        link.isWaiting = false

        switch response {
        case .status(let member):
            link.lastResponse = Report(member: member, time: link.askedAt)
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

    private func askedAt(_ member: MemberStatus) -> Instant { links[member.name]?.askedAt ?? .origin }

    private mutating func askIfDue(_ member: Member, _ context: inout NodeContext) {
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
    case status(Member)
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
