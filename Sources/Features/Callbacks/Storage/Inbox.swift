import Basics
import FoundationEssentials
import GRDB
import KeeperConfiguration
import KeeperCore
import Storage
import Synchronization

/// The events that this node has acknowledged to WeChat, in `inbox.sqlite`, with one row for each subscriber.
///
/// A row stays until its delivery is confirmed, or until it is discarded or dropped at this node's limits. An *offered*
/// row is assumed to be in Redis, and is checked from its due time on (see `CheckSchedule`). Any other row is due when
/// it should be delivered or offered.
///
/// Every method times out after three seconds. An operation that timed out may still take effect.
final class Inbox: Sendable {
    enum Change: Sendable {
        /// `delivered` replaces the row with a receipt. `postponed` does not affect an offered row.
        case settle(Settlement)
        /// Ends a claim under which no delivery was attempted. The row counts as new.
        case release(StoredEvent.Key)
        /// Redis has the event.
        case markOffered(StoredEvent.Key)
        /// Redis does not have the event. If the row was marked as offered, it becomes due immediately.
        case markNotOffered(StoredEvent.Key)
    }

    enum Addition: Sendable {
        /// The events that had neither a row nor a receipt.
        case added([StoredEvent])
        case reusedSignature
    }

    struct Summary: Sendable {
        /// Identifies the file independently of the node's name.
        var id: String?
        /// An estimate of the space that rows and receipts take.
        var bytes = 0
        var queues: [Subscriber.ID: QueueReport] = [:]
        /// When a damaged or unrecognized file was last moved aside.
        var damagedAt: Date?
    }

    /// How long receipts are kept.
    ///
    /// WeChat Shop (微信小店) retries a push for more than 3.5 hours, and we accept timestamps up to 4 hours old.
    private static let receiptTTL = Duration.seconds(5 * 3600)
    private static let paymentReceiptTTL = PaymentNotice.maxAge + .seconds(3600)
    private static let receiptBytes = 128
    /// The size of a row in bytes, excluding its message.
    private static let rowOverhead = 256
    /// Exceeds the number of rows that one call to `add` can insert (100 pushes with 32 subscribers each).
    private static let maxRemovals = 4000
    private static let maxNotes = 100

    /// Times are Unix milliseconds, and `due` is 0 for a new event.
    private static let schema = """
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

    /// The size limit.
    ///
    /// When it is exceeded, the oldest events in the largest queue are dropped.
    let maxBytes: Int
    private let database: NodeDatabase
    private let lastTimetable = Mutex<Timetable?>(nil)
    /// SQLite's count of changed rows, copied here so that a poll need not wake the database's thread.
    private let changeCount = Atomic(0)

    /// The file is opened or created by the first command.
    init(folder: String, maxBytes: Int) {
        self.maxBytes = maxBytes
        database = NodeDatabase(name: "inbox.sqlite", in: folder, migrations: [Self.schema], salvage: Self.salvage)
    }

    var exists: Bool { database.exists }

    /// See `NodeDatabase.takeLastError`.
    func takeLastError() -> StoreError? { database.takeLastError() }

    func close() async {
        await database.close()
    }

    private static var now: Int { Date.now.unixMilliseconds }

    private static func time(in duration: Duration) -> Int { now + Int(duration.milliseconds) }

    private func write<Value: Sendable>(
        _ kind: NodeDatabase.Write,
        _ body: @escaping @Sendable (Database) throws -> Value
    ) async throws(StoreError) -> Value {
        try await database.write(kind) { db in
            defer { self.changeCount.store(db.totalChangesCount, ordering: .relaxed) }
            return try body(db)
        }
    }

    // MARK: Adding

    /// Syncs up to a hundred arrivals to disk.
    ///
    /// Pass `isOffered` for an arrival that is about to be offered. Otherwise the replier's row is claimed as it is
    /// inserted.
    func add(_ arrivals: [(arrival: Arrival, isOffered: Bool)]) async throws(StoreError) -> [Addition] {
        try await write(.durableAddition) { db in
            try Self.checkCounts(in: db)
            let additions = try arrivals.map { try Self.add($0.arrival, isOffered: $0.isOffered, to: db) }
            try db.run("DELETE FROM note WHERE position <= (SELECT max(position) FROM note) - ?", Self.maxNotes)
            try self.dropOldReceipts(in: db)
            try self.shrink(db)
            return additions
        }
    }

    /// Syncs a test write to disk.
    ///
    /// - Parameter needsHeadroom: See `NodeDatabase.checkHeadroom`.
    func testWrite(needsHeadroom: Bool) async throws(StoreError) {
        if needsHeadroom {
            try await database.checkHeadroom()
        }
        try await write(.durableAddition) { try $0.execute(sql: "PRAGMA user_version = 1") }
    }

    private static func add(_ arrival: Arrival, isOffered: Bool, to db: Database) throws -> Addition {
        if let signature = arrival.signature, try !hasReceipt(signature.withBody, in: db) {
            if try hasReceipt(signature.alone, in: db) { return .reusedSignature }
            try addReceipt(signature.withBody, to: db)
            try addReceipt(signature.alone, to: db)
        }

        var added: [StoredEvent] = []
        for event in arrival.events where try !hasReceipt(event.key.receiptName, in: db) {
            var due = 0
            if isOffered {
                due = time(in: .seconds(1))
            } else if event.subscriber == arrival.replier {
                due = time(in: Claim.nodeDuration)
            }
            try insert(event, isOffered: isOffered, due: due, into: db)
            if db.changesCount > 0 {
                added.append(event)
            }
        }

        let isRepeat = added.count < arrival.events.count
        if !isRepeat, !arrival.note.isEmpty {
            try db.run("INSERT INTO note (text) VALUES (?)", arrival.note)
        }
        return .added(added)
    }

    private static func insert(_ event: StoredEvent, isOffered: Bool, due: Int, into db: Database) throws {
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
    private static func checkCounts(in db: Database) throws {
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

    /// Copies every readable event from a damaged database.
    @Sendable private static func salvage(from old: Database, into new: Database) throws {
        for position in readablePositions(in: old).sorted() {
            guard let event = try? event(at: position, in: old) else { continue }
            if try !hasReceipt(event.key.receiptName, in: new) {
                try insert(event, isOffered: false, due: 0, into: new)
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

    // MARK: Delivering

    /// Returns the subscribers that have due rows, ignoring offered rows.
    func dueQueues() async throws(StoreError) -> DueQueues {
        try await timetable().due
    }

    func dueWaitingRooms() async throws(StoreError) -> Set<Subscriber.ID> {
        try await timetable().dueWaitingRooms
    }

    private func timetable() async throws(StoreError) -> Timetable {
        let count = changeCount.load(ordering: .relaxed)
        if let last = lastTimetable.withLock({ $0 }), last.isCurrent(changeCount: count, at: Self.now) { return last }

        let reading = try await database.read { try Timetable.Reading(from: $0, at: Self.now) }
        let timetable = Timetable(reading, changeCount: count)
        lastTimetable.withLock { $0 = timetable }
        return timetable
    }

    /// Claims due rows that are not offered.
    func claim(_ claim: Claim, from subscriber: Subscriber.ID) async throws(StoreError) -> [StoredEvent] {
        try await write(.removal) { db in
            var events: [StoredEvent] = []
            var byteCount = 0
            for kind in claim.kinds {
                let earlierCount = events.count
                let rows = try Self.dueRows(kind, of: subscriber, in: db)
                while events.count < claim.limit, byteCount < Claim.maxBytes, let row = try rows.next() {
                    let event = try StoredEvent(row, of: subscriber)
                    events.append(event)
                    byteCount += event.encryptedMessage.utf8.count
                }
                for event in events[earlierCount...] {
                    try Self.apply(.settle(.postponed(event.key, by: claim.duration)), to: db)
                }
            }
            return events
        }
    }

    private static func dueRows(_ kind: Claim.Kind, of subscriber: Subscriber.ID, in db: Database) throws -> RowCursor {
        let due = "WHERE isOffered = 0 AND queue = ? AND due BETWEEN ? AND ?"
        let byDue = "SELECT * FROM event \(due) ORDER BY due, position"
        let byAge = "SELECT * FROM event INDEXED BY eventByAge \(due) ORDER BY receivedAt DESC"
        // A negative time is damage. Treat such an event as new, or it would never be claimed.
        let query =
            switch kind {
            case .new: (sql: byDue, from: Int.min, to: 0)
            case .retries: (sql: byDue, from: 1, to: now)
            case .newest: (sql: byAge, from: Int.min, to: now)
            }
        let select = try db.cachedStatement(sql: query.sql)
        return try Row.fetchCursor(select, arguments: [subscriber.queueName, query.from, query.to])
    }

    /// Returns the positions of the offered rows to check in a round, for `offeredKeys`.
    func offeredPositions(in round: CheckSchedule.Round) async throws(StoreError) -> [Int] {
        guard let lastOffer = try await timetable().lastOffer else { return [] }
        return try await database.read { db in
            let offered = "SELECT position FROM event WHERE isOffered = 1 AND due BETWEEN ? AND ?"
            let now = Self.now
            let since = round.maxAge.map { now - Int($0.milliseconds) } ?? Int.min

            var positions: [Int] = []
            if lastOffer >= since {
                let recent = try db.cachedStatement(sql: "\(offered) AND queue IN (SELECT name FROM queue)")
                positions = try Int.fetchAll(recent, arguments: [since, now])
            }
            let ofQueue = try db.cachedStatement(sql: "\(offered) AND queue = ?")
            for subscriber in round.subscribers where round.maxAge != nil {
                positions += try Int.fetchAll(ofQueue, arguments: [Int.min, since - 1, subscriber.queueName])
            }
            return positions
        }
    }

    /// Returns the keys of the rows at these positions that are still offered.
    func offeredKeys(at positions: [Int]) async throws(StoreError) -> [StoredEvent.Key] {
        try await database.read { db in
            // A push that has not reached Redis yet may have reused a position, but its row is not due.
            let list = positions.map(String.init).joined(separator: ", ")
            let sql = "SELECT queue, id FROM event NOT INDEXED WHERE position IN (\(list)) AND isOffered AND due <= ?"
            return try Row.fetchAll(db, sql: sql, arguments: [Self.now]).compactMap { row in
                guard let subscriber = Subscriber.ID(queueName: try row.decode(atIndex: 0)) else { return nil }
                return StoredEvent.Key(subscriber: subscriber, id: try row.decode(atIndex: 1))
            }
        }
    }

    /// Applies the changes in order, skipping any that refer to missing rows.
    func apply(_ changes: [Change]) async throws(StoreError) {
        guard !changes.isEmpty else { return }
        try await write(.removal) { db in
            for change in changes {
                try Self.apply(change, to: db)
            }
        }
    }

    private static func apply(_ change: Change, to db: Database) throws {
        let row = "WHERE queue = ? AND id = ?"
        switch change {
        case .settle(.delivered(let key)):
            try db.run("DELETE FROM event \(row)", key.subscriber.queueName, key.id)
            if db.changesCount > 0 {
                try addReceipt(key.receiptName, to: db)
            }
        case .settle(.postponed(let key, let delay)):
            let sql = "UPDATE event SET due = ? \(row) AND NOT isOffered"
            try db.run(sql, time(in: delay), key.subscriber.queueName, key.id)
        case .release(let key):
            try db.run("UPDATE event SET due = 0 \(row) AND NOT isOffered", key.subscriber.queueName, key.id)
        case .markOffered(let key):
            try db.run("UPDATE event SET isOffered = 1, due = ? \(row)", now, key.subscriber.queueName, key.id)
        case .markNotOffered(let key):
            try db.run("UPDATE event SET isOffered = 0, due = 0 \(row) AND isOffered", key.subscriber.queueName, key.id)
        }
    }

    // MARK: Maintenance

    /// Makes a subscriber's rows due immediately.
    ///
    /// Rows that are due within `Claim.nodeDuration` are skipped, because they may be in flight.
    func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try await write(.removal) {
            try Self.makeDue(subscriber.queueName, ifDueAfter: Claim.nodeDuration, in: $0)
        }
    }

    /// Deletes a subscriber's rows, and returns how many of them were not offered.
    func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int {
        let queue = subscriber.queueName
        let (heldCount, unqueuedCount) = try await database.read { db in
            try Self.checkCounts(in: db)
            let heldCount = try db.number("SELECT held FROM queue WHERE name = ?", queue)
            return (heldCount, try db.number("SELECT held - offered FROM queue WHERE name = ?", queue))
        }
        // Delete in batches. A single large transaction would block pushes for seconds.
        for removedCount in stride(from: 0, to: heldCount, by: Self.maxRemovals) {
            let limit = min(heldCount - removedCount, Self.maxRemovals)
            try await write(.removal) {
                try Self.removeOldest(limit, from: queue, receivedBefore: .max, in: $0)
            }
        }
        return unqueuedCount
    }

    /// Re-encrypts the rows and notes that need a secondary secret, a hundred at a time.
    func reencrypt(with keyring: Keyring) async throws(StoreError) {
        var position: Int? = 0
        while let start = position {
            guard !Task.isCancelled else { throw .closed }
            position = try await reencryptRows(after: start, with: keyring)
        }
        try await write(.removal) { db in
            for old in try String.fetchAll(db, sql: "SELECT text FROM note") {
                guard let new = keyring.reencrypted(base64: old, context: Keyring.noteContext) else { continue }
                try db.run("UPDATE note SET text = ? WHERE text = ?", new, old)
            }
        }
    }

    /// See `NodeDatabase.eraseDeletedData`.
    func eraseDeletedData() async throws(StoreError) {
        try await database.eraseDeletedData()
    }

    /// Returns the position to pass to the next call, or nil if there are no more rows.
    private func reencryptRows(after position: Int, with keyring: Keyring) async throws(StoreError) -> Int? {
        try await write(.removal) { db in
            let sql = "SELECT * FROM event WHERE position > ? ORDER BY position LIMIT 100"
            let rows = try Row.fetchAll(db, sql: sql, arguments: [position])
            for row in rows {
                guard let subscriber = Subscriber.ID(queueName: try row.decode(forColumn: "queue")) else { continue }
                let old = try StoredEvent(row, of: subscriber)
                let new = keyring.reencrypted(old)
                guard new != old else { continue }
                let update = "UPDATE event SET text = ? WHERE queue = ? AND id = ?"
                try db.run(update, new.encryptedMessage, subscriber.queueName, new.id)
            }
            return try rows.last?.decode(Int.self, forColumn: "position")
        }
    }

    /// Drops up to a few thousand events that have expired by `now`, and counts them as lost.
    func expire(at now: Date) async throws(StoreError) {
        try await write(.removal) { db in
            try Self.checkCounts(in: db)
            let cutoff = (now - StoredEvent.maxAge.inSeconds).unixMilliseconds
            let roomCutoff = (now - WaitingRoom.maxAge.inSeconds).unixMilliseconds
            let affectedQueues = """
                SELECT name FROM queue WHERE
                    EXISTS (SELECT 1 FROM event WHERE queue = name AND receivedAt < ?)
                    OR EXISTS (SELECT 1 FROM event WHERE isOffered IN (0, 1) AND queue = name AND due > ?)
                    OR instr(name, ?)
                """
            let arguments: StatementArguments = [
                cutoff, Self.time(in: Settlement.maxDelay), Subscriber.ID.waitingRoomName,
            ]

            var removalsLeft = Self.maxRemovals
            for queue in try String.fetchAll(db.cachedStatement(sql: affectedQueues), arguments: arguments) {
                let limit = Subscriber.ID(queueName: queue)?.isWaitingRoom == true ? roomCutoff : cutoff
                removalsLeft -= try Self.lose(upTo: removalsLeft, from: queue, receivedBefore: limit, in: db)
                try Self.makeDue(queue, ifDueAfter: Settlement.maxDelay, in: db)
            }
            try db.run("DELETE FROM queue WHERE held = 0 AND coalesce(lostAt, 0) < ?", cutoff)
        }
    }

    /// Gives the file a new `Summary.id`.
    func renewID() async throws(StoreError) {
        try await write(.removal) { try $0.run("UPDATE identity SET id = lower(hex(randomblob(8)))") }
    }

    func summary() async throws(StoreError) -> Summary {
        try await database.read { db in
            try Self.checkCounts(in: db)
            var summary = Summary(id: try String.fetchOne(db, sql: "SELECT id FROM identity"))
            summary.bytes = try Self.byteCount(of: db)
            summary.damagedAt = self.database.damagedAt

            let sql = "SELECT *, (SELECT min(receivedAt) FROM event WHERE queue = name) AS oldest FROM queue"
            for row in try Row.fetchAll(db, sql: sql) {
                guard let subscriber = Subscriber.ID(queueName: try row.decode(forColumn: "name")) else { continue }
                summary.queues[subscriber] = subscriber.isWaitingRoom ? nil : try QueueReport(row)
            }
            return summary
        }
    }

    /// Returns the notes for the last 100 events, newest first.
    func recentNotes() async throws(StoreError) -> [String] {
        try await database.read { try String.fetchAll($0, sql: "SELECT text FROM note ORDER BY position DESC") }
    }

    private static func makeDue(_ queue: String, ifDueAfter delay: Duration, in db: Database) throws {
        // Naming both values of `isOffered` lets SQLite use the index.
        let sql = "UPDATE event SET due = ? WHERE isOffered IN (0, 1) AND queue = ? AND due > ?"
        try db.run(sql, now, queue, time(in: delay))
    }

    // MARK: Receipts and the size limit

    private static func hasReceipt(_ name: String, in db: Database) throws -> Bool {
        try db.number("SELECT expiry FROM receipt WHERE name = ?", name) > now
    }

    private static func addReceipt(_ name: String, to db: Database) throws {
        let ttl = name.hasSuffix(StoredEvent.paymentSuffix) ? paymentReceiptTTL : receiptTTL
        try db.run("REPLACE INTO receipt (name, expiry) VALUES (?, ?)", name, time(in: ttl))
    }

    /// Drops expired receipts, in the order in which they were added.
    ///
    /// If receipts take up more than a quarter of the size limit, the oldest are dropped early.
    private func dropOldReceipts(in db: Database) throws {
        let maxCount = maxBytes / 4 / Self.receiptBytes
        try db.run("DELETE FROM receipt WHERE position <= (SELECT max(position) FROM receipt) - ?", maxCount)
        if try db.number("SELECT expiry FROM receipt ORDER BY position LIMIT 1") <= Self.now {
            let sql = "DELETE FROM receipt WHERE position < (SELECT min(position) FROM receipt) + ? AND expiry <= ?"
            try db.run(sql, Self.maxRemovals, Self.now)
        }
    }

    private static func byteCount(of db: Database) throws -> Int {
        // Receipts are deleted in insertion order, so we can count them from their positions without a scan.
        let receiptCount = try db.number(
            "SELECT (SELECT max(position) FROM receipt) - (SELECT min(position) FROM receipt) + 1"
        )
        let eventBytes = try db.number("SELECT sum(bytes) FROM queue")

        // `checkCounts` is not enough, because a deletion can make a damaged row the first or the last.
        let possible = 0...QueueReport.maxCount
        guard possible.contains(receiptCount), possible.contains(eventBytes) else {
            throw DatabaseError(resultCode: .SQLITE_CORRUPT)
        }
        return eventBytes + receiptCount * receiptBytes
    }

    private func shrink(_ db: Database) throws {
        for _ in 0..<Self.maxRemovals {
            guard try Self.byteCount(of: db) > maxBytes else { return }
            guard let largest = try String.fetchOne(db, sql: "SELECT name FROM queue ORDER BY bytes DESC") else {
                return
            }
            try Self.lose(upTo: 1, from: largest, receivedBefore: .max, in: db)
        }
    }

    /// Drops a queue's oldest events, counts them as lost, and returns the number dropped.
    @discardableResult
    private static func lose(
        upTo limit: Int,
        from queue: String,
        receivedBefore cutoff: Int,
        in db: Database
    ) throws -> Int {
        try removeOldest(limit, from: queue, receivedBefore: cutoff, in: db)
        let count = db.changesCount
        if count > 0 {
            try db.run("UPDATE queue SET lost = lost + ?, lostAt = ? WHERE name = ?", count, now, queue)
        }
        return count
    }

    private static func removeOldest(
        _ limit: Int,
        from queue: String,
        receivedBefore cutoff: Int,
        in db: Database
    ) throws {
        let oldest = "SELECT position FROM event WHERE queue = ? AND receivedAt < ? ORDER BY receivedAt LIMIT ?"
        try db.run("DELETE FROM event WHERE position IN (\(oldest))", queue, cutoff, limit)
    }
}

extension StoredEvent {
    fileprivate init(_ row: Row, of subscriber: Subscriber.ID) throws {
        self.init(
            subscriber: subscriber,
            id: try row.decode(forColumn: "id"),
            receivedAt: Date(unixMilliseconds: try row.decode(forColumn: "receivedAt")),
            encryptedMessage: try row.decode(forColumn: "text")
        )
    }
}

extension StoredEvent.Key {
    fileprivate var receiptName: String { "\(subscriber.queueName) \(id)" }
}

extension QueueReport {
    fileprivate init(_ row: Row) throws {
        self.init()
        heldCount = try row.decode(forColumn: "held")
        unqueuedCount = try heldCount - row.decode(Int.self, forColumn: "offered")
        oldest = try row.decode(Int?.self, forColumn: "oldest").map(Date.init(unixMilliseconds:))
        lostCount = try row.decode(forColumn: "lost")
        lastLostAt = try row.decode(Int?.self, forColumn: "lostAt").map(Date.init(unixMilliseconds:))
    }
}

// Helpers that cache prepared statements, since the same few run for every event.
extension Database {
    fileprivate func run(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws {
        try cachedStatement(sql: sql).execute(arguments: StatementArguments(arguments))
    }

    /// Fetches an integer, or returns zero if there is no row or the value is null.
    fileprivate func number(_ sql: String, _ arguments: any DatabaseValueConvertible...) throws -> Int {
        try Int.fetchOne(cachedStatement(sql: sql), arguments: StatementArguments(arguments)) ?? 0
    }
}
