import Basics
import GRDB

/// The inbox's memory of delivered events and used signatures, by which it recognizes duplicates.
///
/// Times are Unix milliseconds.
enum InboxReceipts {
    static let bytesEach = 128

    /// How long receipts are kept.
    ///
    /// WeChat Shop (微信小店) retries a push for more than 3.5 hours, and we accept timestamps up to 4 hours old.
    private static let ttl = Duration.seconds(5 * 3600)
    private static let paymentTTL = PaymentNotice.maxAge + .seconds(3600)

    static func contains(_ name: String, in db: Database, at now: Int) throws -> Bool {
        try db.number("SELECT expiry FROM receipt WHERE name = ?", name) > now
    }

    static func add(_ name: String, to db: Database, at now: Int) throws {
        let lifetime = name.hasSuffix(StoredEvent.paymentSuffix) ? paymentTTL : ttl
        try db.run("REPLACE INTO receipt (name, expiry) VALUES (?, ?)", name, now + Int(lifetime.milliseconds))
    }

    static func count(in db: Database) throws -> Int {
        // Receipts are deleted in insertion order, so we can count them from their positions without a scan.
        try db.number("SELECT (SELECT max(position) FROM receipt) - (SELECT min(position) FROM receipt) + 1")
    }

    /// Drops expired receipts in the order in which they were added, and the oldest others beyond `maxBytes`.
    static func dropOld(in db: Database, maxBytes: Int, at now: Int) throws {
        let maxCount = maxBytes / bytesEach
        try db.run("DELETE FROM receipt WHERE position <= (SELECT max(position) FROM receipt) - ?", maxCount)
        if try db.number("SELECT expiry FROM receipt ORDER BY position LIMIT 1") <= now {
            let sql = "DELETE FROM receipt WHERE position < (SELECT min(position) FROM receipt) + ? AND expiry <= ?"
            try db.run(sql, Inbox.maxRemovals, now)
        }
    }
}

extension StoredEvent.Key {
    var receiptName: String { "\(subscriber.queueName) \(id)" }
}
