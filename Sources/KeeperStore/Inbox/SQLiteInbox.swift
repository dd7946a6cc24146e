import Basics
package import FoundationEssentials
import GRDB
package import KeeperCore

/// The inbox of a single node, and the spool of a cluster's node for what Redis cannot take; one process may use it.
package struct SQLiteInbox: Inbox {
    /// Times are Unix milliseconds.
    ///
    /// `due` is 0 for a new event and 1 for one that is due at once.
    /// The last statement ends the claims of a process that has died, or that could not settle them.
    private static let schema = """
        CREATE TABLE IF NOT EXISTS event (
            position INTEGER PRIMARY KEY, queue TEXT NOT NULL, id TEXT NOT NULL, receivedAt INTEGER NOT NULL,
            due INTEGER NOT NULL, isWithNode INTEGER NOT NULL, text TEXT NOT NULL, UNIQUE (queue, id)
        );
        CREATE INDEX IF NOT EXISTS eventByDue ON event (queue, due);
        CREATE INDEX IF NOT EXISTS eventByAge ON event (queue, receivedAt);
        CREATE INDEX IF NOT EXISTS eventWithNode ON event (position) WHERE isWithNode;

        CREATE TABLE IF NOT EXISTS queue (
            name TEXT PRIMARY KEY, backlog INTEGER DEFAULT 0, bytes INTEGER DEFAULT 0,
            failure TEXT DEFAULT '', failedAt INTEGER DEFAULT 0, lost INTEGER DEFAULT 0, lostAt INTEGER DEFAULT 0
        );
        CREATE TRIGGER IF NOT EXISTS eventAdded AFTER INSERT ON event BEGIN
            INSERT OR IGNORE INTO queue (name) VALUES (new.queue);
            UPDATE queue SET backlog = backlog + 1, bytes = bytes + length(new.text) + \(InboxFormat.eventOverhead)
            WHERE name = new.queue;
        END;
        CREATE TRIGGER IF NOT EXISTS eventRemoved AFTER DELETE ON event BEGIN
            UPDATE queue SET backlog = backlog - 1, bytes = bytes - length(old.text) - \(InboxFormat.eventOverhead)
            WHERE name = old.queue;
        END;

        CREATE TABLE IF NOT EXISTS mark (position INTEGER PRIMARY KEY, mark TEXT UNIQUE, expiry INTEGER);
        CREATE TABLE IF NOT EXISTS note (position INTEGER PRIMARY KEY, text TEXT NOT NULL);

        UPDATE event SET due = 0, isWithNode = 0 WHERE isWithNode;
        """

    private let database: NodeDatabase
    private let maxBytes: Int

    /// Makes the folder if it is missing, and an inbox that opens its file there with the first command.
    /// - Parameter owner: tells the file from those of other nodes in the same folder; nil for a single node.
    package init(folder: String, owner: String? = nil, maxBytes: Int) {
        self.maxBytes = maxBytes
        OpenFile.createFolder(folder)
        let name = owner.map { "inbox-\($0).sqlite" } ?? "inbox.sqlite"
        database = NodeDatabase(name: name, in: folder, schema: Self.schema, minFreeBytes: NodeDatabase.minFreeBytes)
    }

    package func close() async {
        await database.close()
    }

    private static var now: Int { Date.now.storedMilliseconds }

    private static func time(in duration: Duration) -> Int { now + Int(duration.milliseconds) }

    // MARK: Adding

    package func add(_ arrivals: [Arrival]) async throws(StoreError) -> [Arrival.Outcome] {
        try await database.write(.durableAddition) { db in
            // A test must write something, or a disk that takes nothing would pass it.
            if arrivals.isEmpty {
                try db.execute(sql: "PRAGMA user_version = 1")
            }
            let outcomes = try arrivals.map { try Self.add($0, to: db) }
            try db.run("DELETE FROM note WHERE position <= (SELECT max(position) FROM note) - ?", InboxFormat.maxNotes)
            try forgetOldMarks(in: db)
            try shrink(db)
            return outcomes
        }
    }

    private static func add(_ arrival: Arrival, to db: Database) throws -> Arrival.Outcome {
        let isDuplicate = try hasMark(arrival.mark, in: db)
        if let signatureMark = arrival.signatureMark {
            if !isDuplicate, try hasMark(signatureMark, in: db) { return .reusedSignature }
            try setMark(signatureMark, in: db)
        }
        if isDuplicate { return .duplicate }
        try setMark(arrival.mark, in: db)

        let event = arrival.event
        var outcome = Arrival.Outcome.stored
        for subscriber in arrival.subscribers {
            let isClaimed = subscriber == arrival.replier
            try db.run(
                """
                INSERT INTO event (queue, id, receivedAt, due, isWithNode, text) VALUES (?, ?, ?, ?, ?, ?)
                ON CONFLICT DO NOTHING
                """,
                subscriber.description,
                event.id,
                event.receivedAt.storedMilliseconds,
                isClaimed ? time(in: Claim.byThisNode.duration) : 0,
                isClaimed,
                event.sealedMessage
            )
            if isClaimed, db.changesCount > 0 {
                outcome = .claimed
            }
        }
        if let note = arrival.note {
            try db.run("INSERT INTO note (text) VALUES (?)", note)
        }
        return outcome
    }

    private static func hasMark(_ mark: String, in db: Database) throws -> Bool {
        try db.number("SELECT expiry FROM mark WHERE mark = ?", mark) > now
    }

    private static func setMark(_ mark: String, in db: Database) throws {
        try db.run("REPLACE INTO mark (mark, expiry) VALUES (?, ?)", mark, time(in: InboxFormat.markLife))
    }

    /// Marks leave in the order in which they came, so their positions tell nearly how many there are.
    private static func markCount(in db: Database) throws -> Int {
        try db.number("SELECT (SELECT max(position) FROM mark) - (SELECT min(position) FROM mark) + 1")
    }

    private static func byteCount(of db: Database) throws -> Int {
        try db.number("SELECT sum(bytes) FROM queue") + markCount(in: db) * InboxFormat.markBytes
    }

    private func forgetOldMarks(in db: Database) throws {
        let maxCount = maxBytes / InboxFormat.markShareDivisor / InboxFormat.markBytes
        try db.run("DELETE FROM mark WHERE position <= (SELECT max(position) FROM mark) - ?", maxCount)
        try db.run(
            "DELETE FROM mark WHERE position < (SELECT min(position) FROM mark) + ? AND expiry <= ?",
            InboxFormat.maxRemovalsAtOnce,
            Self.now
        )
    }

    private func shrink(_ db: Database) throws {
        for _ in 0..<InboxFormat.maxRemovalsAtOnce {
            guard try Self.byteCount(of: db) > maxBytes else { return }
            guard let largest = try String.fetchOne(db, sql: "SELECT name FROM queue ORDER BY bytes DESC") else {
                return
            }
            try Self.lose(upTo: 1, from: largest, receivedBefore: .max, in: db)
        }
    }

    /// Drops a queue's oldest events, and returns how many.
    @discardableResult
    private static func lose(
        upTo limit: Int,
        from queue: String,
        receivedBefore cutoff: Int,
        in db: Database
    ) throws -> Int {
        let oldest = "SELECT position FROM event WHERE queue = ? AND receivedAt < ? ORDER BY receivedAt LIMIT ?"
        try db.run("DELETE FROM event WHERE position IN (\(oldest))", queue, cutoff, limit)
        let count = db.changesCount
        if count > 0 {
            try db.run("UPDATE queue SET lost = lost + ?, lostAt = ? WHERE name = ?", count, now, queue)
        }
        return count
    }

    // MARK: Delivering

    package func subscribersWithEvents() async throws(StoreError) -> Set<Subscriber.ID> {
        let names = try await database.read { try String.fetchAll($0, sql: "SELECT name FROM queue WHERE backlog > 0") }
        return Set(names.compactMap(Subscriber.ID.init(queueName:)))
    }

    package func claim(
        _ claim: Claim,
        from subscriber: Subscriber.ID,
        limit: Int
    ) async throws(StoreError) -> [StoredEvent] {
        try await database.write(.removal) { db in
            var events: [StoredEvent] = []
            var byteCount = 0
            for (kind, maxCount) in [(Claimable.new, (limit + 1) / 2), (.dueAgain, limit), (.new, limit)] {
                while events.count < maxCount, byteCount < InboxFormat.maxClaimBytes {
                    guard let event = try Self.firstEvent(kind, of: subscriber, in: db) else { break }
                    let isWithNode = claim == .byThisNode
                    try Self.hold(event.id, of: subscriber, for: claim.duration, isWithNode: isWithNode, in: db)
                    events.append(event)
                    byteCount += event.sealedMessage.utf8.count
                }
            }
            return events
        }
    }

    /// The events that a claim can take, as conditions in SQL.
    private enum Claimable: String {
        case new = "due = 0"
        case dueAgain = "due BETWEEN 1 AND :now"
    }

    private static func firstEvent(
        _ kind: Claimable,
        of subscriber: Subscriber.ID,
        in db: Database
    ) throws -> StoredEvent? {
        let statement = try db.cachedStatement(
            sql: "SELECT * FROM event WHERE queue = :queue AND \(kind.rawValue) ORDER BY due, position LIMIT 1"
        )
        let arguments: StatementArguments = ["queue": subscriber.description, "now": now]
        guard let row = try Row.fetchOne(statement, arguments: arguments) else { return nil }
        return StoredEvent(
            id: try row.decode(forColumn: "id"),
            receivedAt: try row.date("receivedAt") ?? Date(timeIntervalSince1970: 0),
            sealedMessage: try row.decode(forColumn: "text")
        )
    }

    private static func hold(
        _ id: String,
        of subscriber: Subscriber.ID,
        for duration: Duration,
        isWithNode: Bool,
        in db: Database
    ) throws {
        let update = "UPDATE event SET due = ?, isWithNode = ? WHERE queue = ? AND id = ?"
        try db.run(update, time(in: duration), isWithNode, subscriber.description, id)
    }

    package func settle(_ settlements: [Settlement]) async throws(StoreError) {
        try await database.write(.removal) { db in
            for settlement in settlements {
                let subscriber = settlement.subscriber
                switch settlement.outcome {
                case .done:
                    try Self.remove(settlement.eventID, of: subscriber, in: db)
                case .doneDespite(let failure):
                    try Self.remove(settlement.eventID, of: subscriber, in: db)
                    try Self.note(failure, of: subscriber, in: db)
                case .failed(let failure, let delay):
                    try Self.hold(settlement.eventID, of: subscriber, for: delay, isWithNode: false, in: db)
                    try Self.note(failure, of: subscriber, in: db)
                }
            }
        }
    }

    private static func remove(_ id: String, of subscriber: Subscriber.ID, in db: Database) throws {
        try db.run("DELETE FROM event WHERE queue = ? AND id = ?", subscriber.description, id)
    }

    private static func note(_ failure: DeliveryFailure, of subscriber: Subscriber.ID, in db: Database) throws {
        let queue = subscriber.description
        try db.run("INSERT OR IGNORE INTO queue (name) VALUES (?)", queue)
        try db.run("UPDATE queue SET failure = ?, failedAt = ? WHERE name = ?", failure.storedText, now, queue)
    }

    // MARK: Operating

    package func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try await database.write(.removal) { db in
            let update = "UPDATE event SET due = 1 WHERE queue = ? AND due > ? AND NOT isWithNode"
            try db.run(update, subscriber.description, Self.now)
        }
    }

    package func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int {
        try await database.write(.removal) { db in
            try db.run("DELETE FROM event WHERE queue = ?", subscriber.description)
            return db.changesCount
        }
    }

    package func expire(receivedBefore cutoff: Date) async throws(StoreError) {
        try await database.write(.removal) { db in
            var removalsLeft = InboxFormat.maxRemovalsAtOnce
            for queue in try String.fetchAll(db, sql: "SELECT name FROM queue WHERE backlog > 0") {
                let time = cutoff.storedMilliseconds
                removalsLeft -= try Self.lose(upTo: removalsLeft, from: queue, receivedBefore: time, in: db)
            }
            let troubleCutoff = Self.time(in: .zero - InboxFormat.troubleLife)
            try db.run("DELETE FROM queue WHERE backlog = 0 AND max(failedAt, lostAt) < ?", troubleCutoff)
        }
    }

    package func report() async throws(StoreError) -> InboxReport {
        try await database.read { db in
            var report = InboxReport()
            report.bytes = try Self.byteCount(of: db)
            report.maxBytes = maxBytes
            report.damagedAt = database.damagedAt

            let sql = """
                SELECT *, coalesce((SELECT min(receivedAt) FROM event WHERE queue = name), 0) AS oldest FROM queue
                WHERE backlog + failedAt + lostAt > 0 ORDER BY bytes DESC, max(failedAt, lostAt) DESC LIMIT ?
                """
            for row in try Row.fetchAll(db, sql: sql, arguments: [2 * InboxFormat.maxReportedQueues]) {
                guard let subscriber = Subscriber.ID(queueName: try row.decode(forColumn: "name")) else { continue }
                var queue = InboxReport.Queue()
                queue.backlog = try row.decode(forColumn: "backlog")
                queue.oldest = try row.date("oldest")
                queue.lastFailure = DeliveryFailure(storedText: try row.decode(forColumn: "failure"))
                queue.lastFailedAt = try row.date("failedAt")
                queue.lostCount = try row.decode(forColumn: "lost")
                queue.lastLostAt = try row.date("lostAt")
                report.queues[subscriber] = queue
            }
            return report
        }
    }

    package func recentNotes() async throws(StoreError) -> [String] {
        try await database.read { try String.fetchAll($0, sql: "SELECT text FROM note ORDER BY position DESC") }
    }
}

// The same few statements run for every event, so these keep them prepared.
extension Database {
    fileprivate func run(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws {
        try cachedStatement(sql: sql).execute(arguments: StatementArguments(arguments))
    }

    /// Zero if there is no row, or its value is null.
    fileprivate func number(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws -> Int {
        try Int.fetchOne(cachedStatement(sql: sql), arguments: StatementArguments(arguments)) ?? 0
    }
}

extension Row {
    fileprivate func date(_ column: String) throws -> Date? {
        Date(storedMilliseconds: try decode(forColumn: column))
    }
}
