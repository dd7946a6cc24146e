import Basics
import FoundationEssentials
import HTTPServer
import KeeperConfiguration
import KeeperCore
import Localization
import Storage
import Threads

/// Stores verified pushes, and gets their replies from the subscribers.
final class PushAcceptor: Sendable {
    enum Acceptance {
        case accepted(PassiveReply)
        case duplicate
        case reusedSignature
        case diskFailed
        /// The `replies: only` subscriber failed.
        case unanswered
        case unwantedPayment
    }

    private typealias Job = @Sendable () async -> Void

    private static let maxRepliesPerSubscriber = 128

    private let store: EventStore
    private let keyring: Keyring
    private let sender: PushSender
    private let dispatcher: Dispatcher
    private let report: OwnReport
    private let replyRecorder: ReplyRecorder
    /// Background jobs that request replies and record the results.
    ///
    /// They may outlive WeChat's request.
    private let jobs = AsyncStream<Job>.makeStream()
    /// Limits concurrent reply requests.
    ///
    /// If no slot is free, the push gets no reply.
    private let jobSlots: Slots

    init(
        store: EventStore,
        keyring: Keyring,
        sender: PushSender,
        dispatcher: Dispatcher,
        report: OwnReport,
        recorder: RequestRecorder,
        maxReplies: Int
    ) {
        self.store = store
        self.keyring = keyring
        self.sender = sender
        self.dispatcher = dispatcher
        self.report = report
        replyRecorder = ReplyRecorder(store: store, recorder: recorder)
        jobSlots = Slots(total: maxReplies, perHolder: min(maxReplies / 2, Self.maxRepliesPerSubscriber))
    }

    /// Runs the background jobs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            for await job in jobs.stream {
                group.addTask { await job() }
            }
        }
    }

    // MARK: Pushes

    /// Stores a push, and requests a reply if a subscriber is configured to send one.
    func accept(_ push: IncomingPush, arrivedAt start: ContinuousClock.Instant) async -> Acceptance {
        // WeChat retries a payment for a day, which gives the operator time to add a subscriber that wants it.
        if push.head.payment != nil, !push.isWanted { return .unwantedPayment }
        store.markInUse()

        // If no slot is free, leave the event unclaimed so that it is delivered from the queue as usual.
        let slot = push.replier.flatMap(takeSlot)
        var arrival = keyring.encrypt(push, receivedAt: .now)
        arrival.replier = slot == nil ? nil : push.replier?.id

        let request = ReplyRequest(push: push, arrival: arrival, slot: slot)
        switch PushDecision(for: push, storedAs: await enqueue(arrival)) {
        case .noResponse where push.app.subscribers.isEmpty:
            // An error would only be shown to WeChat's user, about a message that no program is waiting for.
            return .accepted(.nothing)
        case .noResponse:
            return .diskFailed
        case .reusedSignature:
            return .reusedSignature
        case .duplicate:
            return .duplicate
        case .success:
            if let replier = push.replier, slot == nil {
                recordReply(of: replier, to: request, failure: .busy)
            }
            return .accepted(.nothing)
        case .replyIfInTime(let replier):
            let reply = await ask(replier, request, until: start + PushDecision.replyIfInTimeLimit)
            return .accepted(reply ?? .nothing)
        case .replyOnly(let replier):
            let reply = await ask(replier, request, until: start + PushDecision.replyOnlyLimit)
            return reply.map(Acceptance.accepted) ?? .unanswered
        }
    }

    private func takeSlot(for subscriber: Subscriber) -> Slots.Slot? {
        jobSlots.take(for: subscriber.id.app.rawValue, waitingFor: subscriber.id.queueName)
    }

    private func enqueue(_ arrival: Arrival) async -> Arrival.Outcome? {
        let outcome = await store.store(arrival)
        dispatcher.post(.queued)
        return outcome
    }

    private func recordReply(of replier: Subscriber, to request: ReplyRequest, failure: DeliveryFailure?) {
        if let failure {
            report.recordFailure(failure, of: replier.id)
        }
        // A payment is retried for a day, and each attempt that fails is worth an alarm.
        guard replier.replies == .only, request.push.head.payment == nil else {
            replyRecorder.record(failure, of: replier)
            return
        }
        jobs.continuation.yield { [replyRecorder, eventID = request.arrival.eventID] in
            await replyRecorder.recordAttempt(failure, of: replier, eventID: eventID)
        }
    }

    private struct ReplyRequest {
        let push: IncomingPush
        let arrival: Arrival
        /// Nil if the replier has too many requests in flight.
        let slot: Slots.Slot?
    }

    /// Requests a reply, and returns nil if the subscriber fails or misses the deadline.
    ///
    /// The delivery continues past the deadline, so that a slow subscriber does not get the event twice.
    private func ask(
        _ replier: Subscriber,
        _ request: ReplyRequest,
        until deadline: ContinuousClock.Instant
    ) async -> PassiveReply? {
        guard let slot = request.slot else {
            // Only `replies: only` gets here without a slot.
            recordReply(of: replier, to: request, failure: .busy)
            return nil
        }

        let (replies, caller) = AsyncStream<PassiveReply>.makeStream()
        jobs.continuation.yield { [self] in
            defer { extendLifetime(slot) }
            let failure: DeliveryFailure?
            do throws(DeliveryFailure) {
                let reply = try await sender.reply(of: replier, to: request.push, eventID: request.arrival.eventID)
                caller.yield(reply)
                failure = PushDecision.failure(of: reply, to: request.push, isLate: .now > deadline)
            } catch {
                failure = error
            }
            caller.finish()

            recordReply(of: replier, to: request, failure: failure)
            if let event = request.arrival.events.first(where: { $0.subscriber == replier.id }) {
                settle(event, isDelivered: failure?.isReplyFailure ?? true)
            }
        }
        return await withTimeout(deadline - .now) { await replies.first { _ in true } }
    }

    /// Uses a separate job, so that we do not hold the slot and the push while waiting for storage.
    private func settle(_ event: StoredEvent, isDelivered: Bool) {
        if isDelivered {
            dispatcher.post(.replied(event.subscriber))
        }
        let backoff = StoredEvent.backoff(since: event.receivedAt, now: .now)
        let settlement: Settlement = isDelivered ? .delivered(event.key) : .postponed(event.key, by: backoff)
        jobs.continuation.yield { [store] in await store.settle(settlement) }
    }

    // MARK: Test messages

    /// Posts a test message to a subscriber's URL, and returns the reply that WeChat would get.
    ///
    /// The message is not queued, so a failed test leaves no backlog and raises no alarm.
    func sendTest(_ push: IncomingPush, to subscriber: Subscriber) async throws(DeliveryFailure) -> PassiveReply {
        guard let slot = takeSlot(for: subscriber) else { throw .busy }
        defer { extendLifetime(slot) }

        let eventID = keyring.encrypt(push, receivedAt: .now).eventID
        guard subscriber.replies != .never else {
            try await sender.send(push.message, eventID: eventID, to: subscriber, of: push.app)
            return .nothing
        }

        let limit = subscriber.replies == .only ? PushDecision.replyOnlyLimit : PushDecision.replyIfInTimeLimit
        let deadline = ContinuousClock.now + limit
        let reply = try await sender.reply(of: subscriber, to: push, eventID: eventID)
        if let failure = PushDecision.failure(of: reply, to: push, isLate: .now > deadline) { throw failure }
        return reply
    }

    /// Queues a test message for one pull subscriber, and returns false if the disk fails.
    func queueTest(_ push: IncomingPush, for subscriber: Subscriber.ID) async -> Bool {
        var arrival = keyring.encrypt(push, receivedAt: .now)
        arrival.events.removeAll { $0.subscriber != subscriber }
        return await enqueue(arrival) != nil
    }
}
