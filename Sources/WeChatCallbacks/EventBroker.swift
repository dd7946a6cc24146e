package import Basics
package import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
import KeeperHTTP
import KeeperMessages
package import KeeperStore
package import Logging
import Synchronization
import Threads

/// Takes WeChat's pushes to the subscribers: stored first, and delivered at least once.
///
/// Any node stores pushes and serves the subscribers that fetch. The node that has stored a push asks the subscriber
/// that replies. All other deliveries are the leader's, so that they keep their order. While Redis fails, each node
/// stores in a spool of its own and delivers from there.
package final class EventBroker: Sendable {
    /// What the broker needs to know of its node.
    package struct Role: Sendable {
        /// Whether it falls to this node to deliver from the inbox.
        let isDelivering: Bool
        /// Whether Redis works for the tokens; if not, there is an alarm about that already.
        let isStoreWorking: Bool

        package init(isDelivering: Bool, isStoreWorking: Bool) {
            self.isDelivering = isDelivering
            self.isStoreWorking = isStoreWorking
        }
    }

    /// An event for a subscriber that fetches.
    package struct FetchedEvent: Sendable {
        package let id: String
        package let receivedAt: Date
        package let type: String
        package let message: [UInt8]
        /// Only if that was asked for.
        package let push: OutgoingPush?
    }

    enum Acceptance {
        case accepted(PassiveReply)
        case duplicate
        case reusedSignature
        /// It could not be stored, or the only subscriber that may answer has failed.
        case unanswered
    }

    private typealias Job = @Sendable () async -> Void

    package static let maxFetchCount = 100
    private static let watchPeriod = Duration.seconds(1)

    private let node: NodeName
    private let logger: Logger
    private let directory: CurrentDirectory
    private let seal: EventSeal
    private let intake: Intake
    private let arrivals: Batcher<Arrival, Intake.Receipt?>
    private let sender: PushSender
    private let courier: Courier
    /// Nil on a single node.
    private let spoolCourier: Courier?
    /// Requests for a reply, which go on after WeChat has had its answer.
    private let jobs = AsyncStream<Job>.makeStream()
    /// Bounds the jobs; without a slot, a push gets no reply.
    private let jobSlots = Slots(total: 512, perHolder: 128)
    private let refusals = Mutex(RefusalWatch())
    private let latestOverview = Mutex(InboxOverview())

    /// Prepares a broker; it stores at once, and does all else once it runs.
    /// - Parameter spool: nil on a single node.
    package init(directory: CurrentDirectory, inbox: any Inbox, spool: (any Inbox)?, secret: Secret, logger: Logger) {
        let configuration = directory.value.configuration
        let previousSecret = configuration.cluster?.previousSecret
        let seal = EventSeal(secret: secret, previousSecret: previousSecret, cluster: configuration.clusterName)
        let intake = Intake(inbox: inbox, spool: spool, seal: seal)
        let sender = PushSender(log: RequestLog(logger))

        self.directory = directory
        self.seal = seal
        self.intake = intake
        self.sender = sender
        self.logger = logger
        node = configuration.node.id
        arrivals = Batcher { await intake.store($0) }
        courier = Courier(inbox: inbox, directory: directory, seal: seal, sender: sender)
        spoolCourier = spool.map { Courier(inbox: $0, directory: directory, seal: seal, sender: sender) }
    }

    /// Delivers and watches until the task is cancelled, and then closes the inbox; call it once.
    ///
    /// While no app takes callbacks, it touches neither Redis nor the disk.
    /// - Parameter onAlarms: gets those that every node knows of, and those that this node has to send itself.
    package func run(
        role: @escaping @Sendable () -> Role,
        onAlarms: @escaping @Sendable (_ shared: [CallbackAlarm], _ own: [CallbackAlarm]) -> Void
    ) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                await self.courier.run(isWatching: { self.isInUse }, isOnDuty: { role().isDelivering })
            }
            group.addTask {
                await self.spoolCourier?.run(
                    isWatching: { self.intake.isSpooling },
                    isOnDuty: { self.intake.isSpooling }
                )
            }
            group.addTask { await self.recoverRegularly() }
            group.addTask { await self.watch(role: role, onAlarms: onAlarms) }
            for await job in jobs.stream {
                group.addTask { await job() }
            }
        }
        for inbox in inboxes {
            await inbox.close()
        }
    }

    /// Prepares for the end of `run`: empties the spool if Redis takes it, and lets the deliveries under way end.
    ///
    /// A delivery that takes longer than `timeout` is cut off, and made again later.
    package func finish(within timeout: Duration) async {
        courier.stop()
        spoolCourier?.stop()
        guard isInUse else { return }

        await withTimeout(timeout) {
            await self.intake.recover()
            while !self.sender.isIdle, await Task.pause(for: Lane.pollPeriod) {}
        }
        let spool = try? await spoolCourier?.inbox.report()
        if let count = spool?.backlog, count > 0 {
            logger.log(.eventsLeftInSpool(count: count))
        }
    }

    /// What the last subscriber has left behind still has to expire.
    private var isInUse: Bool { !directory.value.subscribers.isEmpty || overview.inbox.bytes > 0 }

    private var inboxes: [any Inbox] { [courier, spoolCourier].compactMap { $0?.inbox } }

    private func courier(forSpool isSpool: Bool) -> Courier {
        guard isSpool, let spoolCourier else { return courier }
        return spoolCourier
    }

    // MARK: Pushes

    /// Stores a push, and asks the subscriber that replies.
    func accept(_ push: IncomingPush, arrivedAt start: ContinuousClock.Instant) async -> Acceptance {
        guard push.app.callback?.subscribers.isEmpty == false else { return .accepted(.nothing) }

        // Without a slot, the event is not claimed, and so waits in the replier's queue like any other.
        let slot = push.replier.flatMap { jobSlots.take(for: $0.id.description) }
        var arrival = seal.arrival(of: push, at: .now)
        arrival.replier = slot == nil ? nil : push.replier?.id

        let receipt = await arrivals.submit(arrival)
        let courier = courier(forSpool: receipt?.isSpooled == true)
        let request = ReplyRequest(push: push, event: arrival.event, courier: courier, slot: slot)

        switch PushVerdict(for: push, storedAs: receipt?.outcome) {
        case .silence:
            return .unanswered
        case .reusedSignature:
            return .reusedSignature
        case .duplicate:
            return .duplicate
        case .success:
            return .accepted(.nothing)
        case .replyIfInTime(let replier):
            let reply = await ask(replier, request, until: start + PushVerdict.replyIfInTimeLimit)
            return .accepted(reply ?? .nothing)
        case .replyOnly(let replier):
            let reply = await ask(replier, request, until: start + PushVerdict.replyOnlyLimit)
            return reply.map(Acceptance.accepted) ?? .unanswered
        }
    }

    func noteGenuinePush(for app: AppID) {
        refusals.withLock { $0.noteGenuinePush(for: app) }
    }

    func noteRefusal(_ refusal: CallbackRefusal, of app: AppID) {
        refusals.withLock { $0.noteRefusal(refusal, of: app, at: .now) }
    }

    private struct ReplyRequest {
        let push: IncomingPush
        let event: StoredEvent
        /// That of the inbox in which the event is.
        let courier: Courier
        /// Nil if the replier has too many requests under way.
        let slot: Slots.Slot?
    }

    /// Nil if the subscriber fails or is late; the delivery then goes on, so that a slow one gets the event only once.
    private func ask(
        _ replier: Subscriber,
        _ request: ReplyRequest,
        until deadline: ContinuousClock.Instant
    ) async -> PassiveReply? {
        guard let slot = request.slot else {
            // Only `replies: only` gets here without a slot. It has no queue, so this merely notes the failure.
            await request.courier.settle(request.event, of: replier.id, failure: .busy)
            return nil
        }

        let (replies, caller) = AsyncStream<PassiveReply>.makeStream()
        jobs.continuation.yield { [sender] in
            defer { extendLifetime(slot) }
            let failure: DeliveryFailure?
            do throws(DeliveryFailure) {
                let reply = try await sender.reply(of: replier, to: request.push, eventID: request.event.id)
                caller.yield(reply)
                failure = PushVerdict.failure(of: reply, from: replier, isLate: .now > deadline)
            } catch {
                failure = error
            }
            caller.finish()
            await request.courier.settle(request.event, of: replier.id, failure: failure)
        }
        return await withTimeout(deadline - .now) { await replies.first { _ in true } }
    }

    // MARK: Subscribers that fetch

    /// Claims events for a minute; while there are none, it looks again for as long as `keepsWaiting`.
    package func fetch(
        for subscriber: Subscriber,
        of app: App,
        withPushes: Bool,
        keepsWaiting: () -> Bool
    ) async throws(StoreError) -> [FetchedEvent] {
        var claimed = try await courier.claim(.byClient, from: subscriber.id, limit: Self.maxFetchCount)
        while claimed.isEmpty, await Task.pause(for: Lane.pollPeriod), keepsWaiting() {
            guard courier.hasEvents(for: subscriber.id) else { continue }
            claimed = try await courier.claim(.byClient, from: subscriber.id, limit: Self.maxFetchCount)
        }

        let keys = CallbackKeys(for: subscriber, of: app)
        var events: [FetchedEvent] = []
        for event in claimed {
            guard let message = seal.message(in: event, of: app.id) else {
                await courier.settle(event, of: subscriber.id, failure: .unreadable)
                continue
            }
            let push = withPushes ? OutgoingPush(message, keys: keys, stamp: .fresh()) : nil
            let type = MessageHead(of: message).type
            events.append(
                FetchedEvent(id: event.id, receivedAt: event.receivedAt, type: type, message: message, push: push)
            )
        }
        return events
    }

    /// Removes events from a subscriber's queue; ids that are not in it are ignored.
    package func acknowledge(_ ids: [String], for subscriber: Subscriber.ID) async throws(StoreError) {
        try await courier.inbox.settle(ids.map { Settlement($0, of: subscriber, .done) })
    }

    // MARK: Operators

    /// How many tries this node has made, by their outcome.
    package var deliveryCounts: [String: Int] { sender.counts }

    /// At most a second old.
    package var overview: InboxOverview { latestOverview.withLock { $0 } }

    /// The last hundred events, newest first; from the spool if the inbox cannot be read.
    package func recentEvents() async -> [EventNote] {
        guard isInUse else { return [] }
        let notes = try? await courier(forSpool: intake.isSpooling).inbox.recentNotes()
        return notes?.compactMap(seal.note) ?? []
    }

    /// Makes a subscriber's events due: those in this node's spool, and then those in the inbox.
    package func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try? await spoolCourier?.inbox.retryNow(subscriber)
        try await courier.inbox.retryNow(subscriber)
    }

    /// Drops a subscriber's events from the inbox and from this node's spool, and returns how many.
    package func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int {
        let count = try await courier.inbox.discard(subscriber)
        let spooledCount = try? await spoolCourier?.inbox.discard(subscriber)
        await refreshOverview()
        return count + (spooledCount ?? 0)
    }

    // MARK: Background work

    private func recoverRegularly() async {
        while await Task.pause(for: Self.watchPeriod) {
            if isInUse {
                await intake.recover()
            }
        }
    }

    private func watch(role: () -> Role, onAlarms: ([CallbackAlarm], [CallbackAlarm]) -> Void) async {
        var hasLookedForLeftovers = false
        while await Task.pause(for: Self.watchPeriod) {
            let refusalAlarms = refusals.withLock { $0.alarms(on: node, at: .now) }
            guard isInUse else {
                onAlarms([], refusalAlarms)
                if !hasLookedForLeftovers {
                    hasLookedForLeftovers = await lookForLeftovers()
                }
                continue
            }

            let cutoff = Date.now - Lane.maxAge.inSeconds
            try? await spoolCourier?.inbox.expire(receivedBefore: cutoff)
            if role().isDelivering {
                try? await courier.inbox.expire(receivedBefore: cutoff)
            }
            await refreshOverview()

            let inboxAlarms = overview.inbox.alarms(on: node, in: directory.value, at: .now)
            let spoolAlarms = overview.spool.alarms(on: node, in: directory.value, at: .now)
            onAlarms(inboxAlarms, storeAlarms(isStoreWorking: role().isStoreWorking) + spoolAlarms + refusalAlarms)
        }
    }

    /// The last subscriber may have been removed before this process began, and have left events behind.
    /// - Returns: whether it has read the inbox.
    private func lookForLeftovers() async -> Bool {
        let takesCallbacks = directory.value.configuration.apps.contains { $0.callback != nil }
        guard takesCallbacks, let report = try? await courier.inbox.report() else { return false }
        latestOverview.withLock { $0.inbox = report }
        return true
    }

    private func refreshOverview() async {
        var overview = overview
        do {
            overview.inbox = try await courier.inbox.report()
            overview.inboxError = nil
        } catch {
            overview.inboxError = error
        }
        if let report = try? await spoolCourier?.inbox.report() {
            overview.spool = report
        }
        latestOverview.withLock { $0 = overview }
    }

    private func storeAlarms(isStoreWorking: Bool) -> [CallbackAlarm] {
        let health = intake.health
        let trouble = InboxTrouble(
            addingError: health.inboxError,
            readingError: overview.inboxError,
            rejectedClaim: courier.rejectedClaim,
            spoolError: health.spoolError,
            isInCluster: spoolCourier != nil,
            isStoreWorking: isStoreWorking
        )
        return trouble.alarms(on: node, at: .now)
    }
}
