import FoundationEssentials
import GRDB
import KeeperConfiguration
import TestSupport
import Testing

@testable import Callbacks

/// Checks that no number in `inbox.sqlite` can crash a node or cost it an event.
@Suite(.throttled) struct InboxCountTests {
    private static let impossibleCounts: [String] = [
        "UPDATE queue SET bytes = 100000000000000000",
        "UPDATE queue SET bytes = -1",
        "UPDATE queue SET held = 9223372036854775807",
        "UPDATE queue SET held = 0, bytes = 0",
        "UPDATE queue SET offered = -9223372036854775808",
        "UPDATE queue SET lost = 9223372036854775807",
        "UPDATE queue SET lost = -1",
        "UPDATE receipt SET position = 100000000000000000 WHERE position = 2",
        "UPDATE receipt SET position = -100000000000000000 WHERE position = 1",
        "UPDATE note SET position = 9223372036854775807 WHERE position = 1",
        "UPDATE event SET position = -1",
        "UPDATE event SET isOffered = 2; UPDATE queue SET offered = 0",
    ]

    @Test(arguments: impossibleCounts)
    func `an impossible count is damage, and the events are salvaged`(sql: String) async throws {
        try await withChangedInbox(sql) { inbox in
            _ = try? await inbox.summary()

            let summary = try await inbox.summary()
            let events = try await inbox.claim(Claim(limit: 9), from: crm)
            #expect(summary.damagedAt != nil)
            #expect(events.numbers == [1])
        }
    }

    @Test func `a push drops no event because of an impossible size`() async throws {
        try await withChangedInbox("UPDATE queue SET bytes = 1000000000") { inbox in
            // WeChat repeats a push that fails.
            _ = try? await inbox.add(events: [event(4)])
            try await inbox.add(events: [event(4)])

            #expect(try await inbox.claim(Claim(limit: 9), from: crm).numbers == [1, 4])
        }
    }

    @Test func `an event with a negative due time is delivered`() async throws {
        try await withChangedInbox("UPDATE event SET due = -1") { inbox in
            let events = try await inbox.claim(Claim(limit: 9), from: crm)

            #expect(events.numbers == [1])
        }
    }

    /// Runs `body` with an inbox that held event 1 and two receipts before `sql` changed its file.
    private func withChangedInbox(_ sql: String, _ body: (Inbox) async throws -> Void) async throws {
        try await withInbox { inbox, folder in
            try await inbox.add(events: [event(1), event(2), event(3)])
            try await inbox.apply([.settle(.delivered(event(2).key)), .settle(.delivered(event(3).key))])
            await inbox.close()
            try execute(sql, in: folder + "/inbox.sqlite")

            let reopened = Inbox(folder: folder, maxBytes: inbox.maxBytes)
            try await body(reopened)
            await reopened.close()
        }
    }

    private func execute(_ sql: String, in path: String) throws {
        let database = try DatabaseQueue(path: path)
        try database.inDatabase { try $0.execute(sql: sql) }
        try database.close()
    }
}
