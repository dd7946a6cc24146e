import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization
import Threads

/// Hands events to the subscribers that pull them.
package final class PullQueues: Sendable {
    /// An event for a pull subscriber.
    struct FetchedEvent: Sendable {
        let id: String
        let receivedAt: Date
        let type: String
        let message: [UInt8]
        /// Nil unless the client requested signed pushes.
        let push: OutgoingPush?
    }

    package static let maxFetchCount = 100

    private let store: EventStore
    private let keyring: Keyring
    private let dispatcher: Dispatcher
    private let report: OwnReport
    private let waitingFetchCount = Atomic(0)

    init(store: EventStore, keyring: Keyring, dispatcher: Dispatcher, report: OwnReport) {
        self.store = store
        self.keyring = keyring
        self.dispatcher = dispatcher
        self.report = report
    }

    /// Claims events for one minute.
    ///
    /// If none are due, this polls until one arrives or `keepsWaiting` returns false.
    func fetch(
        for subscriber: Subscriber,
        of app: App,
        withPushes: Bool,
        keepsWaiting: () -> Bool
    ) async throws(StoreError) -> [FetchedEvent] {
        waitingFetchCount.add(1, ordering: .relaxed)
        defer { waitingFetchCount.subtract(1, ordering: .relaxed) }

        let source: Lane.Source = store.shared == nil ? .disk : .redis
        var claimed = try await claimForClient(from: subscriber.id)
        while claimed.isEmpty, keepsWaiting() {
            // Ask again after the pause, so that no event is claimed for a client that has left.
            guard await Task.pause(for: Lane.pollPeriod), keepsWaiting() else { break }
            guard dispatcher.hasDueEvents(for: subscriber.id, in: source) else { continue }
            claimed = try await claimForClient(from: subscriber.id)
            if claimed.isEmpty {
                // Another request was faster. We would otherwise keep claiming until the next poll.
                dispatcher.post(.pulledNothing(subscriber.id, source))
            }
        }

        let keys = CallbackKeys(for: subscriber, of: app)
        return claimed.compactMap { event in
            guard let message = keyring.decryptMessage(in: event) else {
                report.recordFailure(.unreadable, of: subscriber.id)
                return nil
            }
            let push = withPushes ? OutgoingPush(message, keys: keys, stamp: .fresh()) : nil
            let type = MessageHead(of: message).type
            return FetchedEvent(id: event.id, receivedAt: event.receivedAt, type: type, message: message, push: push)
        }
    }

    /// Removes events from a subscriber's queue, and ignores ids that are not in it.
    func acknowledge(_ ids: [String], for subscriber: Subscriber.ID) async throws(StoreError) {
        try await store.acknowledge(ids, for: subscriber)
    }

    var hasWaitingFetches: Bool { waitingFetchCount.load(ordering: .relaxed) > 0 }

    /// Claims either new or unacknowledged events first, so that neither kind is starved.
    ///
    /// The choice is random rather than alternating, because successive requests may reach different nodes.
    private func claimForClient(from subscriber: Subscriber.ID) async throws(StoreError) -> [StoredEvent] {
        let first: Claim.Kind = Bool.random() ? .new : .retries
        let claim = Claim(limit: Self.maxFetchCount, duration: Claim.clientDuration, first: first)
        return try await store.claimForClient(claim, from: subscriber)
    }
}
