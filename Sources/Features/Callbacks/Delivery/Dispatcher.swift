import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization
import Threads

/// Delivers events to the subscribers that have a URL, by performing the actions of a `DeliveryScheduler`.
///
/// Every node delivers its own rows that Redis has not accepted. `DeliveryDuty` decides which node delivers from Redis.
final class Dispatcher: Sendable {
    private let store: EventStore
    private let report: OwnReport
    private let directory: CurrentDirectory
    private let keyring: Keyring
    private let sender: PushSender
    private let scheduler: Mutex<DeliveryScheduler>
    private let inputs = AsyncStream<DeliveryScheduler.Input>.makeStream()

    /// Creates a dispatcher that has at most `maxRequests` deliveries in flight.
    init(
        store: EventStore,
        report: OwnReport,
        directory: CurrentDirectory,
        keyring: Keyring,
        sender: PushSender,
        maxRequests: Int
    ) {
        self.store = store
        self.report = report
        self.directory = directory
        self.keyring = keyring
        self.sender = sender
        scheduler = Mutex(DeliveryScheduler(directory: directory.value, maxRequests: maxRequests))
    }

    /// Queues an input for `DeliveryScheduler.handle`.
    func post(_ input: DeliveryScheduler.Input) {
        inputs.continuation.yield(input)
    }

    /// Whether the subscriber had due events at the last poll.
    func hasDueEvents(for subscriber: Subscriber.ID, in source: Lane.Source) -> Bool {
        scheduler.withLock { $0.hasDueEvents(for: subscriber, in: source) }
    }

    /// Feeds the inputs to the scheduler until the task is cancelled, and performs the actions that it returns.
    func run(currentContext: () -> DeliveryScheduler.Context) async {
        await withDiscardingTaskGroup { group in
            for await input in inputs.stream {
                let context = currentContext()
                for action in scheduler.withLock({ $0.handle(input, in: context) }) {
                    perform(action, in: &group)
                }
            }
        }
    }

    /// Whatever has to wait runs in a child task, and its result comes back as an input.
    private func perform(_ action: DeliveryScheduler.Action, in group: inout DiscardingTaskGroup) {
        switch action {
        case .wake(let period):
            group.addTask {
                guard await Task.pause(untilNext: period) else { return }
                self.post(.woke(period: period))
            }
        case .poll(let source):
            group.addTask { self.post(await self.poll(source)) }
        case .claim(let claim, let id, let source):
            group.addTask {
                let events = await self.store.claimForDelivery(claim, from: id, in: source)
                self.post(.claimed(events, for: id))
            }
        case .send(let event):
            group.addTask { self.post(.sent(event, failure: await self.deliver(event))) }
        case .settle(let settlement):
            group.addTask { await self.store.settle(settlement) }
        case .reportUndeliverable(let id):
            report.setReachable(false, id)
        }
    }

    /// A poll is a single query, no matter how many events are waiting.
    private func poll(_ source: Lane.Source) async -> DeliveryScheduler.Input {
        switch source {
        case .disk:
            let due = try? await store.inbox.dueQueues()
            return .polled(.disk, due ?? DueQueues(), lastRetry: nil)
        case .redis:
            let reply = try? await store.reachableQueue?.poll()
            return .polled(.redis, reply?.due ?? DueQueues(), lastRetry: reply?.lastRetry)
        }
    }

    private func deliver(_ event: StoredEvent) async -> DeliveryFailure? {
        do {
            try await send(event)
            report.setReachable(true, event.subscriber)
            return nil
        } catch {
            report.recordFailure(error, of: event.subscriber)
            return error
        }
    }

    /// Looks the subscriber up for each event, so that a corrected URL or key takes effect immediately.
    private func send(_ event: StoredEvent) async throws(DeliveryFailure) {
        let directory = directory.value
        guard let app = directory.app(id: event.subscriber.app.rawValue),
            let subscriber = directory.subscriber(event.subscriber)
        else { throw .noURL }
        guard let message = keyring.decryptMessage(in: event) else { throw .unreadable }

        try await sender.send(message, eventID: event.id, to: subscriber, of: app)
    }
}
