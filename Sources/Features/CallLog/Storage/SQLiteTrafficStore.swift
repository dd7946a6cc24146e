import FoundationEssentials
import GRDB
package import KeeperCore
import Storage

/// A SQLite-backed traffic store for a single node.
///
/// The data is kept in `traffic.sqlite` in the node's state directory.
package struct SQLiteTrafficStore: TrafficStore {
    private static let schema = """
        CREATE TABLE batches (
            log TEXT NOT NULL, position INTEGER NOT NULL, text TEXT NOT NULL,
            PRIMARY KEY (log, position)
        );
        CREATE TABLE usage (
            day INTEGER NOT NULL, id TEXT NOT NULL, owner TEXT, label TEXT NOT NULL,
            calls INTEGER NOT NULL, failed INTEGER NOT NULL, reads INTEGER NOT NULL,
            PRIMARY KEY (day, id)
        );
        CREATE INDEX usage_by_owner ON usage (day, owner);
        CREATE TABLE key_uses (id TEXT PRIMARY KEY, text TEXT NOT NULL, written_at REAL NOT NULL);
        """
    /// Nothing is deleted early, so the file is complete from its creation, which was before any key use in it.
    private static let coverageSchema = """
        CREATE TABLE coverage AS
        SELECT CAST(ifnull(min(written_at), strftime('%s', 'now')) AS INTEGER) AS since FROM key_uses;
        """

    private let database: NodeDatabase

    /// Creates a store that opens its file on the first command.
    ///
    /// The directory must exist before that command runs.
    package init(folder: String) {
        self.init(folder: folder, minFreeBytes: NodeDatabase.minFreeBytes)
    }

    init(folder: String, minFreeBytes: Int) {
        database = NodeDatabase(
            name: "traffic.sqlite",
            in: folder,
            migrations: [Self.schema, Self.coverageSchema],
            minFreeBytes: minFreeBytes
        )
    }

    package func run() async {}

    package func close() async {
        await database.close()
    }

    // MARK: Logs

    package func append(_ batch: String, count: Int, to log: TrafficLog) async throws(StoreError) {
        try await database.write { db in
            let name = log.rawValue
            try db.run(
                "INSERT INTO batches SELECT ?, ifnull(max(position), 0) + ?, ? FROM batches WHERE log = ?",
                [name, count, batch, name]
            )
            try db.run(
                """
                DELETE FROM batches
                WHERE log = ? AND position <= (SELECT max(position) FROM batches WHERE log = ?) - ?
                """,
                [name, name, TrafficLog.capacity]
            )
        }
    }

    package func batches(of log: TrafficLog, from position: Int) async throws(StoreError) -> TrafficLog.Page {
        try await database.read { db in
            let sql = "SELECT position, text FROM batches WHERE log = ? AND position >= ? ORDER BY position"
            let rows = try Row.fetchCursor(db.cachedStatement(sql: sql), arguments: [log.rawValue, position])
            var page = TrafficLog.Page()
            var byteCount = 0
            while !page.hasMore, let row = try rows.next() {
                let batch = try TrafficLog.Batch(position: row.decode(atIndex: 0), text: row.decode(atIndex: 1))
                page.batches.append(batch)
                byteCount += batch.text.utf8.count
                page.hasMore = page.batches.count == TrafficLimits.pageItems || byteCount > TrafficLimits.pageBytes
            }
            return page
        }
    }

    // MARK: Usage

    package func add(_ increments: [UsageRow.Increment], day: Int) async throws(StoreError) -> Set<String> {
        try await database.write { db in
            try db.run("DELETE FROM usage WHERE day < ?", [day - TrafficLimits.usageDays])
            var rejected: Set<String> = []
            for increment in increments {
                if try Self.update(increment.row, day: day, in: db) { continue }
                if try Self.insert(increment, day: day, in: db) { continue }
                rejected.insert(increment.row.id)
            }
            return rejected
        }
    }

    package func usage(day: Int, cursor: String?) async throws(StoreError) -> UsageRow.Page {
        try await database.read { db in
            let found = try Row.fetchAll(
                db,
                sql: "SELECT id, label, calls, failed, reads FROM usage WHERE day = ? AND id > ? ORDER BY id LIMIT ?",
                arguments: [day, cursor ?? "", TrafficLimits.pageItems]
            )
            let rows = try found.map(Self.usageRow)
            let next = rows.count == TrafficLimits.pageItems ? rows.last?.id : nil
            return UsageRow.Page(rows: rows.filter(\.counts.isPlausible), next: next)
        }
    }

    /// Returns false if there is no such row.
    private static func update(_ row: UsageRow, day: Int, in db: Database) throws -> Bool {
        let sql = "UPDATE usage SET calls = calls + ?, failed = failed + ?, reads = reads + ? WHERE day = ? AND id = ?"
        let counts = row.counts
        try db.run(sql, [counts.calls, counts.failed, counts.reads, day, row.id])
        return db.changesCount > 0
    }

    /// Returns false if the row limit has been reached.
    private static func insert(_ increment: UsageRow.Increment, day: Int, in db: Database) throws -> Bool {
        let total = try Int.fetchOne(db, sql: "SELECT count(*) FROM usage WHERE day = ?", arguments: [day]) ?? 0
        // If there is no owner, the count is zero, because `= NULL` never matches.
        let ownedSQL = "SELECT count(*) FROM usage WHERE day = ? AND owner = ?"
        let owned = try Int.fetchOne(db, sql: ownedSQL, arguments: [day, increment.owner]) ?? 0
        guard owned < increment.limit - total else { return false }

        let row = increment.row
        try db.run(
            "INSERT INTO usage VALUES (?, ?, ?, ?, ?, ?, ?)",
            [day, row.id, increment.owner, row.label, row.counts.calls, row.counts.failed, row.counts.reads]
        )
        return true
    }

    private static func usageRow(from row: Row) throws -> UsageRow {
        let counts = try UsageCounts(
            calls: row.decode(atIndex: 2),
            failed: row.decode(atIndex: 3),
            reads: row.decode(atIndex: 4)
        )
        return try UsageRow(id: row.decode(atIndex: 0), label: row.decode(atIndex: 1), counts: counts)
    }

    // MARK: Key usage

    package func keyUses(of ids: [String]) async throws(StoreError) -> [String] {
        try await database.read { db in
            try ids.map { try Self.keyUses(id: $0, in: db) }
        }
    }

    package func replace(_ replacements: [RecordSwap]) async throws(StoreError) -> Set<String> {
        try await database.write { db in
            let now = Date.now.timeIntervalSince1970
            var rejected: Set<String> = []
            for replacement in replacements {
                guard try Self.keyUses(id: replacement.id, in: db) == replacement.old else {
                    rejected.insert(replacement.id)
                    continue
                }
                guard !replacement.new.isEmpty else {
                    try db.run("DELETE FROM key_uses WHERE id = ?", [replacement.id])
                    continue
                }
                try db.run("INSERT OR REPLACE INTO key_uses VALUES (?, ?, ?)", [replacement.id, replacement.new, now])
            }
            let oldest = now - Double(TrafficLimits.keyUseDays * 86_400)
            try db.run("DELETE FROM key_uses WHERE written_at < ?", [oldest])
            return rejected
        }
    }

    private static func keyUses(id: String, in db: Database) throws -> String {
        try String.fetchOne(db.cachedStatement(sql: "SELECT text FROM key_uses WHERE id = ?"), arguments: [id]) ?? ""
    }

    // MARK: Coverage

    package func coverage() async throws(StoreError) -> TrafficCoverage {
        let stored = try await database.read { try Int.fetchOne($0, sql: "SELECT since FROM coverage") }
        let since = min(stored ?? .max, Int(Date.now.timeIntervalSince1970))
        return TrafficCoverage(usageSince: since, keyUsesSince: since)
    }

    // MARK: Rotating the secret

    /// Re-encrypts the logs and the usage with the primary secret, and erases the old ciphertexts from the file.
    func reencrypt(with keyring: Keyring) async throws(StoreError) {
        for log in TrafficLog.allCases {
            try await database.write(.removal) { db in
                let sql = "SELECT position, text FROM batches WHERE log = ?"
                for row in try Row.fetchAll(db, sql: sql, arguments: [log.rawValue]) {
                    let position: Int = try row.decode(atIndex: 0)
                    guard let text = keyring.reencrypted(base64: try row.decode(atIndex: 1), context: log.context)
                    else { continue }
                    try db.run(
                        "UPDATE batches SET text = ? WHERE log = ? AND position = ?",
                        [text, log.rawValue, position]
                    )
                }
            }
        }

        let days = try await database.read { try Int.fetchAll($0, sql: "SELECT DISTINCT day FROM usage") }
        for day in days {
            try await database.write(.removal) { db in
                for row in try Row.fetchAll(db, sql: "SELECT id, label FROM usage WHERE day = ?", arguments: [day]) {
                    let id: String = try row.decode(atIndex: 0)
                    let context = UsageLabel.context(id: id, day: BeijingDay(number: day))
                    guard let label = keyring.reencrypted(base64: try row.decode(atIndex: 1), context: context)
                    else { continue }
                    try db.run("UPDATE usage SET label = ? WHERE day = ? AND id = ?", [label, day, id])
                }
            }
        }
        try await database.eraseDeletedData()
    }
}

extension Database {
    /// Runs a cached statement, because parsing SQL costs three times as much as executing it.
    fileprivate func run(_ sql: String, _ arguments: StatementArguments) throws {
        try cachedStatement(sql: sql).execute(arguments: arguments)
    }
}
