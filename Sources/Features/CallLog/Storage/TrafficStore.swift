package import KeeperCore

/// Storage for the call log, usage counts and key usage records.
///
/// A cluster uses Redis, and a single node uses SQLite. The store sees only ids, counts and Base64 ciphertext, and
/// readers must treat all three as untrusted. Every command runs at most once and ends within `TrafficLimits.timeout`.
/// After `timedOut`, it may or may not have run.
///
/// A write is rejected if it could take space that tokens need. The Redis store may retain less than documented here in
/// order to stay within its `RedisBudget`.
package protocol TrafficStore: Sendable {
    /// Appends a batch of `count` entries.
    ///
    /// Old batches are dropped once they fall outside the last `TrafficLog.capacity` entries.
    func append(_ batch: String, count: Int, to log: TrafficLog) async throws(StoreError)

    /// Returns a page of batches starting at `position`, oldest first.
    ///
    /// Every page except the last has at least two batches.
    func batches(of log: TrafficLog, from position: Int) async throws(StoreError) -> TrafficLog.Page

    /// Increments a day's rows, and returns the ids of any new rows that did not fit.
    func add(_ increments: [UsageRow.Increment], day: Int) async throws(StoreError) -> Set<String>

    /// A page of a day's rows, in no particular order.
    ///
    /// `cursor` is nil or the previous page's `next`. Pages may overlap.
    func usage(day: Int, cursor: String?) async throws(StoreError) -> UsageRow.Page

    /// Returns the text stored under each id, or an empty string if the id is not found.
    func keyUses(of ids: [String]) async throws(StoreError) -> [String]

    /// Applies each replacement if its `old` text matches the stored value, and returns the ids that did not match.
    ///
    /// An empty `new` text deletes the record.
    func replace(_ replacements: [RecordSwap]) async throws(StoreError) -> Set<String>

    /// Says since when the usage and the key uses are complete.
    func coverage() async throws(StoreError) -> TrafficCoverage

    /// Runs any background work until the task is cancelled.
    func run() async

    /// Closes the store permanently.
    func close() async
}

/// A compare-and-swap update to a key's usage records.
///
/// Several nodes may try to update the same record at once.
package struct RecordSwap: Sendable {
    package let id: String
    package let old: String
    package let new: String

    package init(id: String, old: String, new: String) {
        self.id = id
        self.old = old
        self.new = new
    }
}

/// The limits that both stores enforce.
///
/// `traffic.lua` repeats the ones that it needs.
package enum TrafficLimits {
    /// The maximum number of increments, ids or replacements per command.
    ///
    /// Redis processes a command of this size in about a millisecond.
    package static let maxItems = 100
    /// How many days of usage are kept besides today.
    package static let usageDays = 30

    static let timeout = Duration.seconds(3)
    static let keyUseDays = 90
    /// The maximum number of batches or rows per page.
    ///
    /// A page also ends as soon as it exceeds `pageBytes`.
    static let pageItems = 200
    static let pageBytes = 256 << 10
}
