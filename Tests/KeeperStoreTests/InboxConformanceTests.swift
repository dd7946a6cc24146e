import Foundation
import KeeperCore
import KeeperStore
import TestSupport
import Testing

extension StoreTests {
    /// Redis, Valkey and SQLite keep events alike.
    @Suite struct InboxConformanceTests {
        @Test(arguments: Backend.all)
        func `each subscriber gets each event once and in order, and then it is gone`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                let outcomes = try await inbox.add([1, 2, 1, 3].map { arrival($0, for: [crm, bot]) })
                #expect(outcomes == [.stored, .stored, .duplicate, .stored])

                #expect(try await inbox.take(limit: 2) == [1, 2])
                #expect(try await inbox.take() == [3])
                try await inbox.finish([1, 2, 3, 99])
                #expect(try await inbox.subscribersWithEvents() == [bot])

                try await inbox.finish(try await inbox.take(.byClient, from: bot), of: bot)
                #expect(try await inbox.add([arrival(1)]) == [.duplicate])
                #expect(try await inbox.subscribersWithEvents() == [])
                #expect(try await inbox.report().bytes == 3 * 128)
            }
        }

        @Test(arguments: Backend.all)
        func `a signature is good for one body`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                let arrivals = [(1, "a"), (1, "a"), (2, "a"), (1, "b"), (3, "b"), (2, "c")].map { number, signature in
                    var arrival = arrival(number)
                    arrival.signatureMark = signature
                    return arrival
                }

                let outcomes = try await inbox.add(arrivals)
                #expect(outcomes == [.stored, .duplicate, .reusedSignature, .duplicate, .reusedSignature, .stored])
            }
        }

        @Test(arguments: Backend.all)
        func `an event that is stored claimed is not handed out, unlike others`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                var claimed = arrival(2, for: [crm, bot])
                claimed.replier = crm

                let outcomes = try await inbox.add([arrival(1), claimed])
                #expect(outcomes == [.stored, .claimed])
                #expect(try await inbox.take() == [1])
                #expect(try await inbox.take(from: bot) == [2])
            }
        }

        @Test(arguments: Backend.all)
        func `a failed event is due after its delay, behind the new ones`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                _ = try await inbox.add([arrival(1), arrival(2)])
                #expect(try await inbox.take() == [1, 2])
                try await inbox.finish([1], .failed(.timedOut, retryAfter: .seconds(100)))
                try await inbox.finish([2], .failed(.status(500), retryAfter: .zero))
                _ = try await inbox.add([arrival(3)])

                #expect(try await inbox.take() == [3, 2])
                #expect(try await inbox.report().queues[crm]?.lastFailure == .status(500))
            }
        }

        @Test(arguments: Backend.all)
        func `new events and those that are due again share a claim`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                _ = try await inbox.add((1...3).map { arrival($0) })
                try await inbox.finish(try await inbox.take(), .failed(.timedOut, retryAfter: .zero))
                _ = try await inbox.add((11...19).map { arrival($0) })

                #expect(try await inbox.take(limit: 4) == [11, 12, 1, 2])
                #expect(try await inbox.take(limit: 4) == [13, 14, 3, 15])
            }
        }

        @Test(arguments: Backend.all)
        func `an event can be done although a failure is reported`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                _ = try await inbox.add([arrival(1)])
                try await inbox.finish(try await inbox.take(), .doneDespite(.unusableReply))

                let queue = try await inbox.report().queues[crm]
                #expect(queue?.backlog == 0)
                #expect(queue?.lastFailure == .unusableReply)
            }
        }

        @Test(arguments: Backend.all)
        func `retry now ends waits and a client's claims, but not a node's`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                _ = try await inbox.add([1, 2, 3].map { arrival($0) })
                #expect(try await inbox.take(limit: 2) + inbox.take(.byClient) == [1, 2, 3])
                try await inbox.finish([2], .failed(.timedOut, retryAfter: .seconds(100)))

                try await inbox.retryNow(crm)

                #expect(try await inbox.take() == [2, 3])
            }
        }

        @Test(arguments: Backend.all)
        func `the claims of a process that has died are taken over long before they end`(backend: Backend) async throws
        {
            try await backend.withInbox { inbox, successor in
                _ = try await inbox.add([arrival(1), arrival(2)])
                #expect(try await inbox.take(limit: 1) + inbox.take(.byClient) == [1, 2])
                await inbox.close()

                var taken: [Int] = []
                try await eventually("the claim is taken over", within: .seconds(30), every: .milliseconds(200)) {
                    taken = try await successor.take()
                    return !taken.isEmpty
                }
                #expect(taken == [1])
            }
        }

        @Test(arguments: Backend.all)
        func `at the limit the largest queue loses its oldest events, and they are counted`(
            backend: Backend
        ) async throws {
            try await backend.withInbox(maxBytes: 100_000) { inbox, _ in
                _ = try await inbox.add([arrival(0, for: [bot], size: 10_000)])
                _ = try await inbox.add((1...20).map { arrival($0, size: 10_000) })

                let report = try await inbox.report()
                #expect(report.bytes <= 100_000)
                #expect(report.queues.mapValues(\.lostCount) == [crm: 12, bot: 0])
                #expect(try await inbox.take() == Array(13...20))
            }
        }

        @Test(arguments: Backend.all)
        func `marks take a quarter of the limit at most, so they cost no event`(backend: Backend) async throws {
            try await backend.withInbox(maxBytes: 4 * 128 * 10) { inbox, _ in
                _ = try await inbox.add([arrival(0)] + (1...99).map { arrival($0, for: []) })

                #expect(try await inbox.add([arrival(99, for: []), arrival(1, for: [])]) == [.duplicate, .stored])
                #expect(try await inbox.take() == [0])
            }
        }

        @Test(arguments: Backend.all)
        func `old events are dropped and counted, and discarded ones only dropped`(backend: Backend) async throws {
            try await backend.withInbox { inbox, _ in
                let time = Date(timeIntervalSince1970: 1_700_000_000)
                _ = try await inbox.add([arrival(1, at: time), arrival(2, at: time + 10), arrival(3, at: time + 20)])

                try await inbox.expire(receivedBefore: time + 5)
                #expect(try await inbox.report().queues[crm]?.oldest == time + 10)
                #expect(try await inbox.discard(crm) == 2)

                let queue = try await inbox.report().queues[crm]
                #expect(queue?.backlog == 0)
                #expect(queue?.lostCount == 1)
            }
        }

        @Test(arguments: Backend.all)
        func `a claim is bounded in bytes, and the notes in number`(backend: Backend) async throws {
            try await backend.withInbox(maxBytes: 1 << 24) { inbox, _ in
                _ = try await inbox.add((1...10).map { arrival($0, size: 300_000) })
                #expect(try await inbox.take() == [1, 2, 3, 4])

                for number in 11...120 {
                    var noted = arrival(number, for: [])
                    noted.note = "\(number)"
                    _ = try await inbox.add([noted])
                }
                #expect(try await inbox.recentNotes() == (21...120).reversed().map(String.init))
            }
        }
    }
}
