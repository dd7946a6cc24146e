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

    /// SQLite takes `min` from a table's first row and `max` from its last.
    @Test(arguments: [100, 1 << 61])
    func `positions that are out of order are damage`(position: Int) async throws {
        let sql = "UPDATE receipt SET position = \(position) WHERE position = 1"
        try await withChangedInbox(sql, swappingRowsOf: "receipt") { inbox in
            _ = try? await inbox.summary()

            let summary = try await inbox.summary()
            let events = try await inbox.claim(Claim(limit: 9), from: crm)
            #expect(summary.damagedAt != nil)
            #expect(events.numbers == [1])
        }
    }

    /// The positions are 1, 2^61 and 2, so the damage is hidden until a push deletes the first, expired receipt.
    @Test func `an impossible position that a deletion exposes is damage`() async throws {
        let sql = "UPDATE receipt SET expiry = 0 WHERE position = 1; INSERT INTO receipt VALUES (1 << 61, 'a', 1 << 61)"
        try await withChangedInbox(sql, swappingRowsOf: "receipt") { inbox in
            try #require(try await inbox.summary().damagedAt == nil)

            _ = try? await inbox.add(events: [event(4)])
            try await inbox.add(events: [event(4)])

            let summary = try await inbox.summary()
            let events = try await inbox.claim(Claim(limit: 9), from: crm)
            #expect(summary.damagedAt != nil)
            #expect(events.numbers == [1, 4])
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
    private func withChangedInbox(
        _ sql: String,
        swappingRowsOf table: String? = nil,
        _ body: (Inbox) async throws -> Void
    ) async throws {
        try await withInbox { inbox, folder in
            try await inbox.add(events: [event(1), event(2), event(3)])
            try await inbox.apply([.settle(.delivered(event(2).key)), .settle(.delivered(event(3).key))])
            await inbox.close()
            try execute(sql, in: folder + "/inbox.sqlite")
            if let table {
                try swapLastRows(of: table, in: folder + "/inbox.sqlite")
            }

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

    /// Swaps the last two rows of a small table.
    ///
    /// A leaf page begins with an 8-byte header, which has the number of rows in bytes 3 and 4. A 2-byte pointer to
    /// each row follows: https://sqlite.org/fileformat.html
    private func swapLastRows(of table: String, in path: String) throws {
        let database = try DatabaseQueue(path: path)
        let sql = "SELECT (rootpage - 1) * page_size FROM sqlite_master, pragma_page_size WHERE name = ?"
        let page = try #require(try database.read { try Int.fetchOne($0, sql: sql, arguments: [table]) })
        try database.close()

        var file = try Data(contentsOf: URL(filePath: path))
        let rowCount = Int(file[page + 4])
        let lastPointer = page + 8 + 2 * (rowCount - 1)
        file.swapAt(lastPointer - 2, lastPointer)
        file.swapAt(lastPointer - 1, lastPointer + 1)
        try file.write(to: URL(filePath: path))
    }
}
