package import KeeperCore

/// Where a node keeps the lease, the records and the history: `RedisStore` in a cluster, `FileStore` on a single node.
package protocol Store: Sendable {
    /// Yields when the lease or a record may have changed. It has one reader, and unread hints merge into one.
    var hints: AsyncStream<Void> { get }

    /// Runs a command at most once. After `timedOut` it may have run, or may still run.
    func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError)
        -> StoreReply

    /// Seals an entry of at most `HistoryList.longestEntry` bytes and adds it to a list; a longer one is dropped.
    func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    )
        async throws(StoreError)

    /// The last `limit` entries of a list, newest first, without those that do not open.
    func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError)
        -> [[UInt8]]

    /// Writes plain copies of tokens for other programs, unless they are there already; pass a few hundred at most.
    /// - Throws: the first failure, after all other keys were tried.
    func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) async throws(StoreError)

    /// Does the store's background work until the task is cancelled, then closes the store.
    ///
    /// Commands also work before it has started.
    func run() async
}

/// The history has two lists, so that many rotations cannot push out the few changes of leader.
package enum HistoryList: String, Codable, Sendable, CaseIterable {
    case terms, rotations

    /// The size limit of an entry, in bytes.
    package static let longestEntry = 4096

    /// The number of entries that the list keeps.
    package var capacity: Int { self == .terms ? 200 : 2000 }
}

/// A plain copy of a token for programs that read it straight from Redis.
package struct TokenMirror: Hashable, Sendable {
    /// The token; nil deletes the keys.
    package var token: Token?
    /// What is left of its life, which becomes the TTL of each key; an expired token is not written.
    package var left: Duration
    /// Where it goes.
    package var keys: [MirrorKey]

    /// Describes a copy.
    package init(token: Token?, left: Duration, keys: [MirrorKey]) {
        (self.token, self.left, self.keys) = (token, left, keys)
    }
}
