import FoundationEssentials
import KeeperConfiguration
import TestSupport
import Testing

@testable import Callbacks

/// Checks that the inbox and the Redis queue follow the same rules for claiming events.
@Suite(.throttled) struct ClaimTests {
    private struct Queue {
        let add: ([StoredEvent]) async throws -> Void
        let claim: (Claim) async throws -> [StoredEvent]
        let settle: ([Settlement]) async throws -> Void
        let retryNow: () async throws -> Void
        let due: () async throws -> DueQueues

        /// Claims events and returns their numbers.
        ///
        /// The claim lasts a minute so that it does not expire during the test.
        func take(_ limit: Int = 100, first: Claim.Kind = .new) async throws -> [Int] {
            try await claim(Claim(limit: limit, duration: .seconds(60), first: first)).numbers
        }
    }

    private static let sources = [Lane.Source.disk, .redis]

    private func withQueue(in source: Lane.Source, _ body: (Queue) async throws -> Void) async throws {
        switch source {
        case .disk:
            try await withInbox { inbox, _ in
                let queue = Queue(
                    add: { try await inbox.add(events: $0) },
                    claim: { try await inbox.claim($0, from: crm) },
                    settle: { try await inbox.apply($0.map(Inbox.Change.settle)) },
                    retryNow: { try await inbox.retryNow(crm) },
                    due: { try await inbox.dueQueues() }
                )
                try await body(queue)
            }
        case .redis:
            try await withSharedQueue { shared, _ in
                let queue = Queue(
                    add: { try await shared.add(events: $0) },
                    claim: { try await shared.claim($0, from: crm) },
                    settle: { try await shared.settle($0) },
                    retryNow: { try await shared.retryNow(crm) },
                    due: { try await shared.poll().due }
                )
                try await body(queue)
            }
        }
    }

    @Test(arguments: sources)
    func `new events are claimed once, in arrival order`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add([event(3), event(1), event(3), event(9, for: bot)])
            try await queue.add([event(2)])

            #expect(try await queue.take(2) == [3, 1])
            #expect(try await queue.take() == [2])
            #expect(try await queue.due().all == [bot])
        }
    }

    @Test(arguments: sources)
    func `a delivered event is not queued again`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add([event(1)])
            try await queue.settle([.delivered(event(1).key)])
            try await queue.add([event(1)])

            #expect(try await queue.take() == [])
        }
    }

    @Test(arguments: sources)
    func `retries are ordered by due time rather than age`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add((1...200).map { event($0) })
            try await queue.settle((1...199).map { .postponed(event($0).key, by: .zero) })
            try await queue.settle([.postponed(event(200).key, by: .seconds(-60))])

            #expect(try await queue.take(1) == [200])
        }
    }

    @Test(arguments: sources)
    func `a claim returns the requested kind first, then the other kind`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add((1...4).map { event($0) })
            try await queue.settle([
                .postponed(event(1).key, by: .seconds(-2)), .postponed(event(2).key, by: .seconds(-1)),
            ])

            #expect(try await queue.take(1, first: .new) == [3])
            #expect(try await queue.take(first: .retries) == [1, 2, 4])
        }
    }

    @Test(arguments: sources)
    func `new events can be found and claimed without the retries`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add([event(1), event(2)])
            try await queue.settle([.postponed(event(1).key, by: .seconds(-1))])
            #expect(try await queue.due().withNewEvents == [crm])

            let claim = Claim(limit: 9, duration: .seconds(60)).restricted(to: .newEvents)
            #expect(try await queue.claim(claim).numbers == [2])
            #expect(try await queue.due().withNewEvents == [])
            #expect(try await queue.due().all == [crm])
        }
    }

    @Test(arguments: sources)
    func `the newest due event can be claimed from behind many others`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add((1...200).map { event($0, at: .now - Double(1000 - $0)) })
            try await queue.settle((1...198).map { .postponed(event($0).key, by: .seconds(-60)) })
            try await queue.settle([
                .postponed(event(199).key, by: .seconds(-1)), .postponed(event(200).key, by: .seconds(60)),
            ])

            #expect(try await queue.take(1, first: .newest) == [199])
            #expect(try await queue.take(500, first: .newest).sorted() == Array(1...198))
        }
    }

    @Test(arguments: sources)
    func `a claim expires unless it is renewed`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add([event(1)])
            _ = try await queue.claim(Claim(limit: 1, duration: .milliseconds(50)))

            try await eventually("the event is due again") { try await queue.take() == [1] }
        }
    }

    @Test(arguments: sources)
    func `retryNow makes a postponed event due`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add([event(1)])
            try await queue.settle([.postponed(event(1).key, by: .seconds(100))])
            #expect(try await queue.due().all == [])

            try await queue.retryNow()
            #expect(try await queue.take() == [1])
        }
    }

    @Test(arguments: sources)
    func `a claim stops after a megabyte`(source: Lane.Source) async throws {
        try await withQueue(in: source) { queue in
            try await queue.add((1...6).map { event($0, size: 300_000) })

            #expect(try await queue.take() == [1, 2, 3, 4])
        }
    }
}
