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

    /// Exceeds the number of rows that one call to `add` can insert (100 pushes with 32 subscribers each).
    static let maxRemovals = 4000
    private static let maxNotes = 100

    /// The size limit.
    ///
    /// When it is exceeded, the oldest events in the largest queue are dropped. Receipts may take a quarter of it.
    let maxBytes: Int
    private let database: NodeDatabase
    private let lastTimetable = Mutex<Timetable?>(nil)
    /// SQLite's count of changed rows, copied here so that a poll need not wake the database's thread.
    private let changeCount = Atomic(0)

    /// The file is opened or created by the first command.
    init(folder: String, maxBytes: Int) {
        self.maxBytes = maxBytes
        database = NodeDatabase(
            name: "inbox.sqlite",
            in: folder,
            migrations: [InboxSchema.tables],
            salvage: InboxSalvage.copyEvents
        )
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
            try InboxSchema.checkCounts(in: db)
            let additions = try arrivals.map { try Self.add($0.arrival, isOffered: $0.isOffered, to: db) }
            try db.run("DELETE FROM note WHERE position <= (SELECT max(position) FROM note) - ?", Self.maxNotes)
            try InboxReceipts.dropOld(in: db, maxBytes: self.maxBytes / 4, at: Self.now)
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
        if let signature = arrival.signature, try !InboxReceipts.contains(signature.withBody, in: db, at: now) {
            if try InboxReceipts.contains(signature.alone, in: db, at: now) { return .reusedSignature }
            try InboxReceipts.add(signature.withBody, to: db, at: now)
            try InboxReceipts.add(signature.alone, to: db, at: now)
        }

        var added: [StoredEvent] = []
        for event in arrival.events where try !InboxReceipts.contains(event.key.receiptName, in: db, at: now) {
            var due = 0
            if isOffered {
                due = time(in: .seconds(1))
            } else if event.subscriber == arrival.replier {
                due = time(in: Claim.nodeDuration)
            }
            try InboxSchema.insert(event, isOffered: isOffered, due: due, into: db)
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
                try InboxReceipts.add(key.receiptName, to: db, at: now)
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
            try InboxSchema.checkCounts(in: db)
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
            try InboxSchema.checkCounts(in: db)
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
            try InboxSchema.checkCounts(in: db)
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

    // MARK: The size limit

    private static func byteCount(of db: Database) throws -> Int {
        let receiptCount = try InboxReceipts.count(in: db)
        let eventBytes = try db.number("SELECT sum(bytes) FROM queue")

        // `checkCounts` is not enough, because a deletion can make a damaged row the first or the last.
        let possible = 0...QueueReport.maxCount
        guard possible.contains(receiptCount), possible.contains(eventBytes) else {
            throw DatabaseError(resultCode: .SQLITE_CORRUPT)
        }
        return eventBytes + receiptCount * InboxReceipts.bytesEach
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
