import KeeperCore
import KeeperStore
import Synchronization

/// Stores events: in the inbox, or else in the node's spool, from where it moves them when the inbox works again.
final class Intake: Sendable {
    struct Receipt {
        let outcome: Arrival.Outcome
        let isSpooled: Bool
    }

    /// The last errors; each is cleared by the next success.
    struct Health {
        var inboxError: StoreError?
        var spoolError: StoreError?
        fileprivate var isSpoolTested = false
    }

    private static let maxMovedAtOnce = 100

    private let inbox: any Inbox
    /// Nil on a single node.
    private let spool: (any Inbox)?
    private let seal: EventSeal
    private let currentHealth = Mutex(Health())

    init(inbox: any Inbox, spool: (any Inbox)?, seal: EventSeal) {
        self.inbox = inbox
        self.spool = spool
        self.seal = seal
    }

    var health: Health { currentHealth.withLock { $0 } }

    /// Whether new events go to the spool.
    var isSpooling: Bool { spool != nil && health.inboxError != nil }

    /// Returns a receipt for each arrival, or nil for each if they could not be stored anywhere.
    func store(_ arrivals: [Arrival]) async -> [Receipt?] {
        // Once the inbox has failed, no push waits for it until `recover` has seen it work.
        if !isSpooling, let outcomes = await addToInbox(arrivals) {
            return outcomes.map { Receipt(outcome: $0, isSpooled: false) }
        }
        if let outcomes = await addToSpool(arrivals) {
            return outcomes.map { Receipt(outcome: $0, isSpooled: true) }
        }
        return arrivals.map { _ in nil }
    }

    /// Tests what may not work, and empties the spool into the inbox; call it every second.
    func recover() async {
        guard let spool else {
            if health.inboxError != nil {
                _ = await addToInbox([])
            }
            return
        }

        await testSpool()
        // Even while all is well, this is what restores the events of the last seconds after a failover.
        let isInboxWorking = await addToInbox([]) != nil
        if isInboxWorking {
            await empty(spool)
        }
    }

    /// The operator should learn of a disk that takes nothing before the night when Redis fails.
    private func testSpool() async {
        guard !health.isSpoolTested || health.spoolError != nil else { return }
        _ = await addToSpool([])
        currentHealth.withLock { $0.isSpoolTested = true }
    }

    private func empty(_ spool: any Inbox) async {
        for subscriber in (try? await spool.subscribersWithEvents()) ?? [] {
            try? await spool.retryNow(subscriber)
            while !Task.isCancelled, await moveSomeEvents(of: subscriber, from: spool) {}
        }
    }

    /// Returns whether any have moved.
    private func moveSomeEvents(of subscriber: Subscriber.ID, from spool: any Inbox) async -> Bool {
        // A client's claim is one that `retryNow` ends, so the events need not wait it out if the inbox fails again.
        let claimed = try? await spool.claim(.byClient, from: subscriber, limit: Self.maxMovedAtOnce)
        guard let events = claimed, !events.isEmpty else { return false }

        guard await addToInbox(events.map { seal.arrival(moving: $0, of: subscriber) }) != nil else {
            try? await spool.retryNow(subscriber)
            return false
        }
        return (try? await spool.settle(events.map { Settlement($0.id, of: subscriber, .done) })) != nil
    }

    private func addToInbox(_ arrivals: [Arrival]) async -> [Arrival.Outcome]? {
        do {
            let outcomes = try await inbox.add(arrivals)
            currentHealth.withLock { $0.inboxError = nil }
            return outcomes
        } catch {
            currentHealth.withLock { $0.inboxError = error }
            return nil
        }
    }

    private func addToSpool(_ arrivals: [Arrival]) async -> [Arrival.Outcome]? {
        do {
            let outcomes = try await spool?.add(arrivals)
            currentHealth.withLock { $0.spoolError = nil }
            return outcomes
        } catch {
            currentHealth.withLock { $0.spoolError = error }
            return nil
        }
    }
}
