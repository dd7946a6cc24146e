import Synchronization
import TestSupport
import Testing

@testable import Callbacks

@Suite(.throttled) struct QueueHintTests {
    private final class HintCounter: Sendable {
        private let count = Atomic(0)

        /// Returns the number of hints since the last call.
        ///
        /// Redis sends them before it confirms the subscription.
        @discardableResult
        func take(from queue: SharedQueue) async throws -> Int {
            try await queue.subscribeToHints { self.count.add(1, ordering: .relaxed) }
            return count.exchange(0, ordering: .relaxed)
        }
    }

    private let hints = HintCounter()

    @Test func `only an event at the front of its queue causes a hint`() async throws {
        try await withSharedQueue { queue, _ in
            try await hints.take(from: queue)

            try await queue.add(events: [event(1), event(1, for: bot)])
            #expect(try await hints.take(from: queue) == 1)

            try await queue.add(events: [event(2)])
            #expect(try await hints.take(from: queue) == 0)

            _ = try await queue.claim(Claim(limit: 9), from: crm)
            try await queue.add(events: [event(3)])
            #expect(try await hints.take(from: queue) == 1)
        }
    }

    @Test func `an operator's retry causes a hint`() async throws {
        try await withSharedQueue { queue, _ in
            try await hints.take(from: queue)
            try await queue.retryNow(crm)

            #expect(try await hints.take(from: queue) == 1)
        }
    }

    @Test func `events are queued where PUBLISH is denied`() async throws {
        try await withSharedQueue { queue, server in
            try await server.run("ACL", "SETUSER", "default", "-publish")

            #expect(try await queue.add(events: [event(1)]) == [.added])
            #expect(try await queue.poll().due.all == [crm])
        }
    }
}
