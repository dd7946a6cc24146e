import Basics
import FoundationEssentials
import GRDB
import KeeperConfiguration

/// The tables of `inbox.sqlite`, and what must be true of them.
enum InboxSchema {
    /// The size of a row in bytes, excluding its message.
    private static let rowOverhead = 256

    /// Times are Unix milliseconds, and `due` is 0 for a new event.
    static let tables = """
        CREATE TABLE identity AS SELECT lower(hex(randomblob(8))) AS id;

        CREATE TABLE event (
            position INTEGER PRIMARY KEY, queue TEXT NOT NULL, id TEXT NOT NULL, receivedAt INTEGER NOT NULL,
            isOffered INTEGER NOT NULL, due INTEGER NOT NULL, text TEXT NOT NULL, UNIQUE (queue, id)
        );
        CREATE INDEX eventByDue ON event (isOffered, queue, due);
        CREATE INDEX eventByAge ON event (queue, receivedAt);

        CREATE TABLE queue (
            name TEXT PRIMARY KEY, held INTEGER DEFAULT 0, offered INTEGER DEFAULT 0, bytes INTEGER DEFAULT 0,
            lost INTEGER DEFAULT 0, lostAt INTEGER
        );
        CREATE TRIGGER eventAdded AFTER INSERT ON event BEGIN
            INSERT INTO queue (name) VALUES (new.queue) ON CONFLICT DO NOTHING;
            UPDATE queue SET held = held + 1, offered = offered + new.isOffered,
                bytes = bytes + length(new.text) + \(rowOverhead) WHERE name = new.queue;
        END;
        CREATE TRIGGER eventMoved AFTER UPDATE ON event WHEN new.isOffered != old.isOffered BEGIN
            UPDATE queue SET offered = offered + new.isOffered - old.isOffered WHERE name = new.queue;
        END;
        CREATE TRIGGER eventRemoved AFTER DELETE ON event BEGIN
            UPDATE queue SET held = held - 1, offered = offered - old.isOffered,
                bytes = bytes - length(old.text) - \(rowOverhead) WHERE name = old.queue;
        END;

        CREATE TABLE receipt (position INTEGER PRIMARY KEY, name TEXT UNIQUE, expiry INTEGER);
        CREATE TABLE note (position INTEGER PRIMARY KEY, text TEXT NOT NULL);
        """

    static func insert(_ event: StoredEvent, isOffered: Bool, due: Int, into db: Database) throws {
        try db.run(
            """
            INSERT INTO event (queue, id, receivedAt, isOffered, due, text) VALUES (?, ?, ?, ?, ?, ?)
            ON CONFLICT DO NOTHING
            """,
            event.subscriber.queueName,
            event.id,
            event.receivedAt.unixMilliseconds,
            isOffered,
            due,
            event.encryptedMessage
        )
    }

    /// Throws a corruption error if a count is impossible, so that the events are salvaged and counted again.
    ///
    /// SQLite does not notice such damage. Call this before relying on a count, which could otherwise overflow, or make
    /// `shrink` drop every event.
    static func checkCounts(in db: Database) throws {
        let fileBytes = try db.number("PRAGMA page_count") * db.number("PRAGMA page_size")
        // Unlike `NOT`, `IS NOT TRUE` also catches NULL.
        let impossibleQueues = """
            SELECT count(*) FROM queue WHERE (
                held BETWEEN 0 AND ? AND offered BETWEEN 0 AND held
                AND bytes - held * \(rowOverhead) BETWEEN 0 AND ?
                AND lost BETWEEN 0 AND \(QueueReport.maxCount)
                AND (held > 0) = EXISTS (SELECT 1 FROM event WHERE queue = name)
            ) IS NOT TRUE
            """
        guard try db.number(impossibleQueues, fileBytes, fileBytes) == 0 else {
            throw DatabaseError(resultCode: .SQLITE_CORRUPT)
        }

        let limits = [
            (table: "event", column: "isOffered", max: 1),
            (table: "event", column: "position", max: QueueReport.maxCount),
            (table: "receipt", column: "position", max: QueueReport.maxCount),
            (table: "note", column: "position", max: QueueReport.maxCount),
        ]
        for limit in limits {
            let lowest = try db.number("SELECT min(\(limit.column)) FROM \(limit.table)")
            let highest = try db.number("SELECT max(\(limit.column)) FROM \(limit.table)")
            // SQLite reads these from the first and the last row, so damage can put them in the wrong order.
            guard 0 <= lowest, lowest <= highest, highest <= limit.max else {
                throw DatabaseError(resultCode: .SQLITE_CORRUPT)
            }
        }
    }
}

extension StoredEvent {
    init(_ row: Row, of subscriber: Subscriber.ID) throws {
        self.init(
            subscriber: subscriber,
            id: try row.decode(forColumn: "id"),
            receivedAt: Date(unixMilliseconds: try row.decode(forColumn: "receivedAt")),
            encryptedMessage: try row.decode(forColumn: "text")
        )
    }
}

// Helpers that cache prepared statements, since the same few run for every event.
extension Database {
    func run(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws {
        try cachedStatement(sql: sql).execute(arguments: StatementArguments(arguments))
    }

    /// Fetches an integer, or returns zero if there is no row or the value is null.
    func number(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws -> Int {
        try Int.fetchOne(cachedStatement(sql: sql), arguments: StatementArguments(arguments)) ?? 0
    }
}
