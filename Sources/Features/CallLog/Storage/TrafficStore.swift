package import KeeperCore

/// Stores the call log, the usage and the key uses: in Redis for a cluster, and in SQLite for a single node.
///
/// The store sees only ids, counts and Base64 ciphertext, and readers must treat all three as untrusted. Every command
/// runs at most once and ends within `TrafficLimits.timeout`. After `timedOut`, it may or may not have run.
///
/// A write is rejected if it could take space that tokens need. Redis keeps less than is documented here if its
/// `RedisBudget` requires that.
package protocol TrafficStore: Sendable {
    /// Adds a batch of `count` entries, and drops the batches that hold none of the last `TrafficLog.capacity` entries.
    func append(_ batch: String, count: Int, to log: TrafficLog) async throws(StoreError)

    /// The batches from this position on, oldest first.
    ///
    /// A page that is not the last has at least two batches.
    func batches(of log: TrafficLog, from position: Int) async throws(StoreError) -> TrafficLog.Page

    /// Adds to the rows of a day, and returns the ids of the new rows for which there was no room.
    func add(_ increments: [UsageRow.Increment], day: Int) async throws(StoreError) -> Set<String>

    /// A page of a day's rows, in no particular order.
    ///
    /// `cursor` is nil or the previous page's `next`. Pages may overlap.
    func usage(day: Int, cursor: String?) async throws(StoreError) -> UsageRow.Page

    /// The text stored under each of these ids, or an empty string where there is none.
    func keyUses(of ids: [String]) async throws(StoreError) -> [String]

    /// Applies each replacement whose `old` text is still stored, and returns the ids of the others.
    func replace(_ replacements: [KeyUsesReplacement]) async throws(StoreError) -> Set<String>

    /// Does the store's background work, if it has any, until the task is cancelled.
    func run() async

    /// Closes the store permanently.
    func close() async
}

/// A compare-and-swap of one key's uses, since several nodes may see the same key at once.
package struct KeyUsesReplacement: Sendable {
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
    /// The maximum number of increments, ids or replacements per command, which takes Redis about a millisecond.
    package static let maxItems = 100
    /// How many days of usage are kept besides today.
    package static let usageDays = 30

    static let timeout = Duration.seconds(3)
    static let keyUseDays = 90
    /// A page ends after this many batches or rows, or with the batch that takes it beyond `pageBytes`.
    static let pageItems = 200
    static let pageBytes = 256 << 10
}
