/// The callers who wait for another token of one app.
///
/// Callers who ask the same thing share one question, and so one forward to the leader and one answer.
struct Waiters {
    private struct Question {
        var request: RefreshRequest
        /// A request that came from another node is never forwarded again.
        var isForwarded: Bool
        var since: Instant
        /// Oldest first.
        var callers: [(id: WaiterID, deadline: Instant)] = []
        var forward: Forward?
        var retry: (leader: Incarnation, at: Instant)?
    }

    private var questions: [Question] = []

    var isEmpty: Bool { questions.isEmpty }

    /// What the callers need `token` to do.
    func demand(on token: AppToken) -> AppToken.Demand {
        AppToken.Demand(
            hasReport: questions.contains { $0.request.reason.isReport },
            hasOrder: questions.contains { $0.request.reason == .order },
            needsReconciling: questions.contains { token.mayBeBehind($0.request, since: $0.since) }
        )
    }

    /// When a caller's time runs out or a forward is to be repeated.
    var nextWakeUp: Instant { questions.reduce(.never) { min($0, $1.callers[0].deadline, $1.retry?.at ?? .never) } }

    mutating func add(_ id: WaiterID, _ request: RefreshRequest, isForwarded: Bool, _ context: inout Context) {
        let same = questions.firstIndex {
            $0.request.reason == request.reason && $0.request.held == request.held && $0.isForwarded == isForwarded
        }
        guard context.waiterCount <= Schedule.mostWaiters, same != nil || questions.count < Schedule.mostQuestions
        else { return context.answer(id, .tooManyWaiting) }
        if same == nil { questions.append(Question(request: request, isForwarded: isForwarded, since: context.now)) }
        questions[same ?? questions.count - 1].callers.append((id, context.now + Schedule.longestWait))
    }

    /// Answers what `token` can answer, gives up on callers who have waited too long, and forwards the rest.
    mutating func advance(with token: AppToken, lease: Lease, _ context: inout Context) {
        for index in questions.indices.reversed() {
            let answersHere = token.takesCare(of: questions[index].request, context)
            if let answer = token.answer(to: questions[index].request, since: questions[index].since, context) {
                close(index, with: answer, &context)
            } else if questions[index].isForwarded, !answersHere {
                close(index, with: .noLeader, &context)
            } else {
                while let caller = questions[index].callers.first, caller.deadline <= context.now {
                    questions[index].callers.removeFirst()
                    context.answer(caller.id, context.now < lease.end && lease.holder != nil ? .timedOut : .noLeader)
                }
                if questions[index].callers.isEmpty {
                    questions.remove(at: index)
                } else {
                    forward(index, of: token, to: answersHere ? nil : lease.holder, &context)
                }
            }
        }
    }

    /// Takes in the leader's answer, or the lack of one.
    mutating func forwarded(_ forward: Forward, _ answer: RefreshAnswer?, _ context: inout Context) {
        guard let index = questions.firstIndex(where: { $0.forward == forward }) else { return }
        if let answer, answer.isFinal { return close(index, with: answer, &context) }
        questions[index].forward = nil
        questions[index].retry = (forward.node.incarnation, context.now + Schedule.retryPause)
    }

    mutating func answerAll(_ answer: RefreshAnswer, _ context: inout Context) {
        while !questions.isEmpty { close(0, with: answer, &context) }
    }

    /// Asks each new leader at once, without waiting for the previous one, which may be frozen.
    private mutating func forward(_ index: Int, of token: AppToken, to leader: Member?, _ context: inout Context) {
        if let retry = questions[index].retry, retry.at <= context.now { questions[index].retry = nil }
        let asked = questions[index].forward?.node.incarnation ?? questions[index].retry?.leader
        guard let leader, leader.incarnation != context.incarnation, leader.incarnation != asked
        else { return }
        questions[index].forward = token.forward(questions[index].request, to: leader, &context)
    }

    private mutating func close(_ index: Int, with answer: RefreshAnswer, _ context: inout Context) {
        for caller in questions.remove(at: index).callers { context.answer(caller.id, answer) }
    }
}
