package import KeeperCore

/// Where the call log, the usage and the sightings of keys are kept: Redis in a cluster, SQLite on a single node.
///
/// It sees only ids, counts and sealed text in Base64, and whoever reads has to distrust all three. Every command runs
/// at most once and ends within `TrafficLimits.timeout`; after `timedOut` it may have run. A write is refused if it
/// could take room that tokens need, and Redis keeps less than is said here if its `RedisBudget` requires that.
package protocol TrafficStore: Sendable {
    /// Adds a batch of `count` entries, and drops the batches that the last `TrafficLog.capacity` entries do not need.
    func append(_ batch: String, count: Int, to log: TrafficLog) async throws(StoreError)

    /// The batches from this position on, oldest first; a page that has more behind it holds at least two.
    func batches(of log: TrafficLog, from position: Int) async throws(StoreError) -> TrafficLog.Page

    /// Adds to the rows of a day, and returns the ids of the new rows for which there was no room.
    func add(_ increments: [UsageRow.Increment], day: Int) async throws(StoreError) -> Set<String>

    /// Some rows of a day, in any order; `cursor` is nil or the previous page's `next`. Pages may overlap.
    func usage(day: Int, cursor: String?) async throws(StoreError) -> UsageRow.Page

    /// The text under each of these ids; empty where there is none.
    func sightings(of ids: [String]) async throws(StoreError) -> [String]

    /// Makes each replacement whose `old` text is still there, and returns the ids of the others.
    func replace(_ replacements: [SightingsReplacement]) async throws(StoreError) -> Set<String>

    /// Does the store's background work, if it has any, until the task is cancelled.
    func run() async

    /// Closes the store for good.
    func close() async
}

/// A compare-and-swap of one key's sightings, since several nodes may see the same key at once.
package struct SightingsReplacement: Sendable {
    package let id: String
    package let old: String
    package let new: String

    package init(id: String, old: String, new: String) {
        self.id = id
        self.old = old
        self.new = new
    }
}

/// The bounds that both stores keep; `traffic.lua` repeats those that it needs.
package enum TrafficLimits {
    /// The most increments, ids or replacements for one command, which then keeps Redis busy for about a millisecond.
    package static let maxItems = 100
    /// How many days of usage are kept besides today.
    package static let usageDays = 30

    static let timeout = Duration.seconds(3)
    static let sightingDays = 90
    /// A page ends after this many batches or rows, or with the batch that takes it beyond `pageBytes`.
    static let pageItems = 200
    static let pageBytes = 256 << 10
}
