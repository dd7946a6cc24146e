/// The callers that are waiting for an app's new token.
///
/// Callers with identical requests share one `RequestGroup`, which is forwarded to the leader once and gets one
/// response. The exception is a report that came too late for a check, which waits for the next one.
struct Waiters {
    private struct Caller {
        var id: WaiterID
        var arrivedAt: Instant

        var deadline: Instant { arrivedAt + Schedule.maxRefreshWait }
    }

    /// The delay before retrying a leader that gave no final response.
    private struct Pause {
        var leader: Incarnation
        var end: Instant
    }

    private struct RequestGroup {
        var request: RefreshRequest
        /// Whether the request came from another node.
        var isForwarded: Bool
        var since: Instant
        /// Oldest first, and never empty.
        var callers: [Caller]
        /// The forwarded request whose response we are waiting for.
        var forward: Forward?
        var pause: Pause?

        var nextWakeUp: Instant { min(callers[0].deadline, pause?.end ?? .never) }

        /// The leader that we last asked, if it is too soon to ask it again.
        var askedLeader: Incarnation? { forward?.node.incarnation ?? pause?.leader }

        func isSame(as other: RefreshRequest, isForwarded: Bool) -> Bool {
            request.reason == other.reason && request.held == other.held && self.isForwarded == isForwarded
        }
    }

    private var groups: [RequestGroup] = []

    var isEmpty: Bool { groups.isEmpty }

    /// When the next caller times out or a forwarded request is due for a retry.
    var nextWakeUp: Instant { groups.map(\.nextWakeUp).min() ?? .never }

    /// What the callers need `keeper` to do.
    func demand(on keeper: CredentialKeeper) -> CredentialKeeper.Demand {
        CredentialKeeper.Demand(
            hasReport: groups.contains { $0.request.reason.needsCheck },
            hasForcedRefresh: groups.contains { $0.request.reason == .forced },
            needsReconciling: groups.contains { keeper.mayBeBehind($0.request, since: $0.since) }
        )
    }

    mutating func add(_ id: WaiterID, _ request: RefreshRequest, isForwarded: Bool, _ context: inout NodeContext) {
        guard context.waiterCount <= Schedule.maxWaiters else {
            context.respond(to: id, with: .tooManyWaiting)
            return
        }

        let caller = Caller(id: id, arrivedAt: context.now)
        if let index = groups.firstIndex(where: { $0.isSame(as: request, isForwarded: isForwarded) }) {
            groups[index].callers.append(caller)
        } else if groups.count < Schedule.maxRequestGroups {
            let group = RequestGroup(request: request, isForwarded: isForwarded, since: context.now, callers: [caller])
            groups.append(group)
        } else {
            context.respond(to: id, with: .tooManyWaiting)
        }
    }

    /// Responds to the requests that `keeper` can answer, times out overdue callers, and forwards the rest.
    mutating func advance(with keeper: CredentialKeeper, _ context: inout NodeContext) {
        // Iterate backwards, so that removing a group does not invalidate the remaining indices.
        for index in groups.indices.reversed() {
            let request = groups[index].request
            let isForwarded = groups[index].isForwarded
            let since = groups[index].since
            let decision = keeper.decide(request, since: since, isForwarded: isForwarded, context)
            if case .respond(let response) = decision {
                close(index, with: response, checkedAt: keeper.watch.cachedResult?.startedAt, &context)
                continue
            }

            timeOutOverdueCallers(of: index, &context)
            if groups[index].callers.isEmpty {
                groups.remove(at: index)
                continue
            }

            if let pause = groups[index].pause, pause.end <= context.now {
                groups[index].pause = nil
            }
            if case .forwardToLeader = decision {
                forward(index, through: keeper, &context)
            }
        }
    }

    /// Handles the leader's response.
    ///
    /// `response` is nil if the leader did not respond.
    mutating func handleResponse(to forward: Forward, _ response: RefreshResponse?, _ context: inout NodeContext) {
        guard let index = groups.firstIndex(where: { $0.forward == forward }) else { return }
        if let response, response.isFinal {
            close(index, with: response, checkedAt: forward.sentAt, &context)
        } else {
            groups[index].forward = nil
            groups[index].pause = Pause(leader: forward.node.incarnation, end: context.now + Schedule.retryPause)
        }
    }

    mutating func respondToAll(_ response: RefreshResponse, _ context: inout NodeContext) {
        while !groups.isEmpty {
            close(0, with: response, &context)
        }
    }

    private mutating func timeOutOverdueCallers(of index: Int, _ context: inout NodeContext) {
        while let caller = groups[index].callers.first, caller.deadline <= context.now {
            groups[index].callers.removeFirst()
            context.respond(to: caller.id, with: context.hasLeader ? .timedOut : .noLeader)
        }
    }

    /// Forwards a request as soon as there is a new leader.
    ///
    /// We do not wait for the previous leader's response, because it may be frozen.
    private mutating func forward(_ index: Int, through keeper: CredentialKeeper, _ context: inout NodeContext) {
        guard let leader = context.otherLastLeader else { return }
        guard leader.incarnation != groups[index].askedLeader else { return }
        groups[index].forward = keeper.forward(groups[index].request, to: leader, &context)
    }

    /// Responds to a group's callers.
    ///
    /// The token may have died since `checkedAt`, so reports that arrived later keep waiting instead of getting it.
    private mutating func close(
        _ index: Int,
        with response: RefreshResponse,
        checkedAt: Instant? = nil,
        _ context: inout NodeContext
    ) {
        var group = groups.remove(at: index)
        var late: [Caller] = []
        if let checkedAt, response.returnsToken(reportedIn: group.request) {
            late = group.callers.filter { $0.arrivedAt > checkedAt }
        }
        for caller in group.callers.dropLast(late.count) {
            context.respond(to: caller.id, with: response)
        }

        guard let first = late.first else { return }
        group.callers = late
        group.since = first.arrivedAt
        group.forward = nil
        groups.insert(group, at: index)
    }
}
