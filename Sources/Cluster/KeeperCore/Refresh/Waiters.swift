/// The callers that are waiting for a new token of one app.
///
/// Callers with identical requests share one `Question`, which is forwarded to the leader once and gets one response.
struct Waiters {
    private struct Caller {
        var id: WaiterID
        var deadline: Instant
    }

    /// The delay before retrying a leader that gave no final response.
    private struct Pause {
        var leader: Incarnation
        var end: Instant
    }

    private struct Question {
        var request: RefreshRequest
        /// A request that came from another node is never forwarded again.
        var isForwarded: Bool
        var since: Instant
        /// Oldest first, and never empty.
        var callers: [Caller]
        /// The forwarded request whose response we are waiting for.
        var forward: Forward?
        var pause: Pause?

        var nextWakeUp: Instant { min(callers[0].deadline, pause?.end ?? .never) }

        /// The leader that was already asked and must not be asked again yet.
        var askedLeader: Incarnation? { forward?.node.incarnation ?? pause?.leader }

        func isSame(as other: RefreshRequest, isForwarded: Bool) -> Bool {
            request.reason == other.reason && request.held == other.held && self.isForwarded == isForwarded
        }
    }

    private var questions: [Question] = []

    var isEmpty: Bool { questions.isEmpty }

    /// When the next caller times out or a forwarded request is due for a retry.
    var nextWakeUp: Instant { questions.map(\.nextWakeUp).min() ?? .never }

    /// What the callers need `keeper` to do.
    func demand(on keeper: CredentialKeeper) -> CredentialKeeper.Demand {
        CredentialKeeper.Demand(
            hasReport: questions.contains { $0.request.reason.isReport },
            hasForcedRefresh: questions.contains { $0.request.reason == .forced },
            needsReconciling: questions.contains { keeper.mayBeBehind($0.request, since: $0.since) }
        )
    }

    mutating func add(_ id: WaiterID, _ request: RefreshRequest, isForwarded: Bool, _ context: inout NodeContext) {
        guard context.waiterCount <= Schedule.maxWaiters else {
            context.answer(id, .tooManyWaiting)
            return
        }

        let caller = Caller(id: id, deadline: context.now + Schedule.maxRefreshWait)
        if let index = questions.firstIndex(where: { $0.isSame(as: request, isForwarded: isForwarded) }) {
            questions[index].callers.append(caller)
        } else if questions.count < Schedule.maxQuestions {
            let question = Question(request: request, isForwarded: isForwarded, since: context.now, callers: [caller])
            questions.append(question)
        } else {
            context.answer(id, .tooManyWaiting)
        }
    }

    /// Responds to the requests that `keeper` can answer, times out overdue callers, and forwards the rest.
    mutating func advance(with keeper: CredentialKeeper, _ context: inout NodeContext) {
        // Going backwards keeps the remaining indices valid when a question is removed.
        for index in questions.indices.reversed() {
            let request = questions[index].request
            if let answer = keeper.answer(to: request, since: questions[index].since, context) {
                close(index, with: answer, &context)
                continue
            }

            let answersHere = keeper.takesCare(of: request, context)
            if questions[index].isForwarded, !answersHere {
                close(index, with: .noLeader, &context)
                continue
            }

            dismissOverdueCallers(of: index, &context)
            if questions[index].callers.isEmpty {
                questions.remove(at: index)
                continue
            }

            if let pause = questions[index].pause, pause.end <= context.now {
                questions[index].pause = nil
            }
            if !answersHere {
                forward(index, through: keeper, &context)
            }
        }
    }

    /// Handles the leader's response, which is nil if there was none.
    mutating func forwarded(_ forward: Forward, _ answer: RefreshResponse?, _ context: inout NodeContext) {
        guard let index = questions.firstIndex(where: { $0.forward == forward }) else { return }
        if let answer, answer.isFinal {
            close(index, with: answer, &context)
        } else {
            questions[index].forward = nil
            questions[index].pause = Pause(leader: forward.node.incarnation, end: context.now + Schedule.retryPause)
        }
    }

    mutating func answerAll(_ answer: RefreshResponse, _ context: inout NodeContext) {
        while !questions.isEmpty {
            close(0, with: answer, &context)
        }
    }

    private mutating func dismissOverdueCallers(of index: Int, _ context: inout NodeContext) {
        while let caller = questions[index].callers.first, caller.deadline <= context.now {
            questions[index].callers.removeFirst()
            context.answer(caller.id, context.hasLeader ? .timedOut : .noLeader)
        }
    }

    /// Forwards a request to each new leader immediately, without waiting for the previous one, which may be frozen.
    private mutating func forward(_ index: Int, through keeper: CredentialKeeper, _ context: inout NodeContext) {
        guard let leader = context.otherLastLeader else { return }
        guard leader.incarnation != questions[index].askedLeader else { return }
        questions[index].forward = keeper.forward(questions[index].request, to: leader, &context)
    }

    private mutating func close(_ index: Int, with answer: RefreshResponse, _ context: inout NodeContext) {
        let question = questions.remove(at: index)
        for caller in question.callers {
            context.answer(caller.id, answer)
        }
    }
}
