import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Synchronization
import Threads

/// Takes the events of one inbox to the subscribers that have a URL, each in a `Lane` of its own.
final class Courier: Sendable {
    private struct State {
        var subscribersWithEvents: Set<Subscriber.ID> = []
        var runningLanes: Set<Subscriber.ID> = []
        /// A lane ends while all its events wait for a retry, and the next one has to go on at the same width.
        var idleWindows: [Subscriber.ID: SendWindow<StoredEvent>] = [:]
        var rejectedClaim: InboxTrouble.RejectedClaim?
        var isStopping = false
    }

    private enum Step {
        case tick
        case answered(StoredEvent, DeliveryFailure?)
        case settled
    }

    let inbox: any Inbox
    private let directory: CurrentDirectory
    private let seal: EventSeal
    private let sender: PushSender
    private let settlements: Batcher<Settlement, Void>
    private let state = Mutex(State())

    init(inbox: any Inbox, directory: CurrentDirectory, seal: EventSeal, sender: PushSender) {
        self.inbox = inbox
        self.directory = directory
        self.seal = seal
        self.sender = sender
        settlements = Batcher { batch in
            // If this fails, the claims end by themselves, and the events are delivered again.
            try? await inbox.settle(batch)
            return batch.map { _ in }
        }
    }

    /// The last claim that the inbox has rejected; nil once one has worked, or nothing is left to claim.
    var rejectedClaim: InboxTrouble.RejectedClaim? { state.withLock { $0.rejectedClaim } }

    /// Whether the subscriber's queue had anything a moment ago.
    func hasEvents(for subscriber: Subscriber.ID) -> Bool {
        state.withLock { $0.subscribersWithEvents.contains(subscriber) }
    }

    /// Watches the inbox until the task is cancelled, and delivers while `isOnDuty`.
    /// - Parameter isWatching: false spares an inbox that is known to be of no interest.
    func run(isWatching: () -> Bool, isOnDuty: @escaping @Sendable () -> Bool) async {
        await withDiscardingTaskGroup { group in
            while await Task.pause(for: Lane.pollPeriod) {
                guard isWatching(), let subscribers = try? await inbox.subscribersWithEvents() else { continue }
                note(subscribersWithEvents: subscribers)
                guard isOnDuty() else { continue }

                for id in subscribers where directory.value.subscriber(id)?.url != nil {
                    guard state.withLock({ $0.runningLanes.insert(id).inserted }) else { continue }
                    group.addTask {
                        await self.runLane(of: id, isOnDuty: isOnDuty)
                        self.state.withLock { _ = $0.runningLanes.remove(id) }
                    }
                }
            }
        }
    }

    /// Begins no more deliveries, not even of events that it has claimed; whoever comes next takes those over.
    func stop() {
        state.withLock { $0.isStopping = true }
    }

    func claim(_ claim: Claim, from subscriber: Subscriber.ID, limit: Int) async throws(StoreError) -> [StoredEvent] {
        do {
            let events = try await inbox.claim(claim, from: subscriber, limit: limit)
            state.withLock { $0.rejectedClaim = nil }
            return events
        } catch {
            // An inbox that is away shows in other ways, and may be back long before the next claim.
            if case .rejected = error {
                state.withLock { $0.rejectedClaim = .init(error: error, at: .now) }
            }
            throw error
        }
    }

    /// Ends the claim on an event, which leaves the queue if the subscriber has it.
    func settle(_ event: StoredEvent, of subscriber: Subscriber.ID, failure: DeliveryFailure?) async {
        let outcome: Settlement.Outcome =
            switch failure {
            case nil: .done
            case let failure? where failure.concernsReply: .doneDespite(failure)
            case let failure?: .failed(failure, retryAfter: Lane.retryDelay(of: event, at: .now))
            }
        await settlements.submit(Settlement(event.id, of: subscriber, outcome))
    }

    private func note(subscribersWithEvents subscribers: Set<Subscriber.ID>) {
        state.withLock { state in
            state.subscribersWithEvents = subscribers
            state.idleWindows = state.idleWindows.filter { subscribers.contains($0.key) }
            if subscribers.isEmpty {
                state.rejectedClaim = nil
            }
        }
    }

    /// Returns when nothing is due or under way.
    private func runLane(of id: Subscriber.ID, isOnDuty: () -> Bool) async {
        var lane = Lane(window: state.withLock { $0.idleWindows.removeValue(forKey: id) } ?? SendWindow())
        var isTicking = false
        await withTaskGroup(of: Step.self) { group in
            defer { group.cancelAll() }
            while !Task.isCancelled {
                let room = lane.room(at: .now)
                if room > 0, isOnDuty(), directory.value.subscriber(id)?.url != nil {
                    let events = try? await claim(.byThisNode, from: id, limit: room)
                    lane.add(events ?? [], at: .now)
                }
                while !state.withLock({ $0.isStopping }), let event = lane.next(at: .now) {
                    group.addTask { .answered(event, await self.deliver(event, to: id)) }
                }
                if lane.isIdle(at: .now) {
                    state.withLock { $0.idleWindows[id] = lane.window }
                    return
                }

                if !isTicking {
                    isTicking = true
                    group.addTask {
                        _ = await Task.pause(for: Lane.pollPeriod)
                        return .tick
                    }
                }
                switch await group.next() {
                case .tick:
                    isTicking = false
                case .answered(let event, let failure):
                    // The next event does not wait for the store.
                    lane.finish(event.id, isDelivered: failure == nil, at: .now)
                    group.addTask {
                        await self.settle(event, of: id, failure: failure)
                        return .settled
                    }
                case .settled, nil:
                    break
                }
            }
        }
    }

    /// The subscriber is looked up anew, so that a corrected URL or key holds from the next event on.
    private func deliver(_ event: StoredEvent, to id: Subscriber.ID) async -> DeliveryFailure? {
        let directory = directory.value
        guard let app = directory.app(id: id.app.rawValue), let subscriber = directory.subscriber(id) else {
            return .noURL
        }
        guard let message = seal.message(in: event, of: app.id) else { return .unreadable }
        do {
            try await sender.send(message, eventID: event.id, to: subscriber, of: app)
            return nil
        } catch {
            return error
        }
    }
}
