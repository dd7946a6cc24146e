import Basics
import FoundationEssentials
import GRDB
import KeeperConfiguration

/// Recovers the events from a damaged `inbox.sqlite`.
enum InboxSalvage {
    /// Copies every readable event, unless it has been delivered since.
    @Sendable static func copyEvents(from old: Database, into new: Database) throws {
        for position in readablePositions(in: old).sorted() {
            guard let event = try? event(at: position, in: old) else { continue }
            if try !InboxReceipts.contains(event.key.receiptName, in: new, at: Date.now.unixMilliseconds) {
                try InboxSchema.insert(event, isOffered: false, due: 0, into: new)
            }
        }
    }

    /// A scan ends at the first damaged page, so this scans the table and each of its indexes, from both ends.
    private static func readablePositions(in db: Database) -> Set<Int> {
        // These are the columns of the schema's indexes, so that SQLite uses each of them.
        let sortKeys = [["position"], ["queue", "id"], ["queue", "receivedAt"], ["isOffered", "queue", "due"]]
        var positions: Set<Int> = []
        for columns in sortKeys {
            for direction in ["ASC", "DESC"] {
                let order = columns.map { "\($0) \(direction)" }.joined(separator: ", ")
                let cursor = try? Int.fetchCursor(db, sql: "SELECT position FROM event ORDER BY \(order)")
                while let position = try? cursor?.next() {
                    positions.insert(position)
                }
            }
        }
        return positions
    }

    private static func event(at position: Int, in db: Database) throws -> StoredEvent? {
        let select = try db.cachedStatement(sql: "SELECT * FROM event WHERE position = ?")
        guard let row = try Row.fetchOne(select, arguments: [position]) else { return nil }
        guard let subscriber = Subscriber.ID(queueName: try row.decode(forColumn: "queue")) else { return nil }
        return try StoredEvent(row, of: subscriber)
    }
}
