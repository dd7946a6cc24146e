package import KeeperCore

/// Where a node keeps the lease, the records and the history: `RedisStore` in a cluster, `FileStore` on a single node.
package protocol Store: Sendable {
    typealias MirrorFilter = @Sendable (_ key: String, _ writtenFor: AppID) -> Bool

    /// Yields when the lease or a record may have changed.
    ///
    /// The stream supports one reader, and unread hints are merged into one.
    var hints: AsyncStream<Void> { get }

    /// Runs a command at most once. After `timedOut` it may have run, or may still run.
    func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply

    /// Encrypts an entry and adds it to a list.
    ///
    /// An entry longer than `HistoryList.maxEntryBytes` is dropped.
    func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError)

    /// The last `limit` entries of a list, newest first, omitting those that cannot be decrypted.
    func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [[UInt8]]

    /// Writes unencrypted copies of tokens for other programs, skipping those that are up to date.
    ///
    /// Pass at most a few hundred mirrors per call.
    ///
    /// - Throws: The first error, after all other keys have been tried.
    func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError)

    /// Deletes the obsolete mirror keys that any node has written, except those that another program has overwritten.
    func withdrawMirrors(
        before deadline: ContinuousClock.Instant,
        where isObsolete: MirrorFilter
    ) async throws(StoreError)

    /// Runs the store's background work until the task is cancelled, then closes the store.
    ///
    /// Commands also work before this is called.
    func run() async
}
