package import KeeperCore

/// Where a node keeps the lease, the records and the history: `RedisStore` in a cluster, `FileStore` on a single node.
package protocol Store: Sendable {
    /// Yields when the lease or a record may have changed. It has one reader, and unread hints merge into one.
    var hints: AsyncStream<Void> { get }

    /// Runs a command at most once. After `timedOut` it may have run, or may still run.
    func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply

    /// Seals an entry of at most `HistoryList.maxEntryBytes` and adds it to a list; a longer one is dropped.
    func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError)

    /// The last `limit` entries of a list, newest first, without those whose seal does not open.
    func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [[UInt8]]

    /// Writes plain copies of tokens for other programs, unless they are there already; pass a few hundred at most.
    ///
    /// - Throws: The first failure, after all other keys were tried.
    func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError)

    /// Does the store's background work until the task is cancelled, then closes the store.
    ///
    /// Commands also work before it has started.
    func run() async
}
