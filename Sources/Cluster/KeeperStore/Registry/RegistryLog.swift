package import KeeperCore
import RedisClient
package import Storage

/// The Redis list that nodes use to exchange registry entries.
///
/// Entries are encrypted and stored oldest first. The list is only a transport, and Redis may lose it or roll it back.
/// A reader detects this because its `Position` no longer matches.
package struct RegistryLog: Sendable {
    /// How far a node has read.
    package struct Position: Equatable, Sendable {
        package static let start = Position(length: 0, mark: "")

        package let length: Int
        /// The first bytes of the last record.
        ///
        /// They are random, so they distinguish this list from another of the same length.
        let mark: String
    }

    package struct Page: Sendable {
        /// Whether the page begins with the first record, either as requested or because the position did not match.
        package let isFromStart: Bool
        /// The records that could be decrypted.
        package let records: [[UInt8]]
        package let end: Position
        package let hasMore: Bool
    }

    private static let context = "entry"
    private static let timeout = Duration.seconds(1)

    private let runner: ScriptRunner
    private let keyring: Keyring

    /// Creates a log that uses the store's connections, so it works for as long as the store is open.
    package init(in store: RedisStore, cluster: String, keyring: Keyring) {
        runner = store.runner
        self.keyring = keyring.derived(for: "registry log \(cluster)")
    }

    /// Reads the records after a position, up to 500 records or slightly more than a megabyte.
    package func read(after position: Position) async throws(StoreError) -> Page {
        let result = try await run(runner.scripts.readRegistry(after: position))
        guard let start = result[0].integer, let length = result[1].integer else {
            throw StoreError(RedisError.unexpectedReply)
        }
        let encryptedRecords = result[3].elements

        let isFromStart = start == 0
        let endLength = (isFromStart ? 0 : position.length) + encryptedRecords.count
        return Page(
            isFromStart: isFromStart,
            records: encryptedRecords.compactMap { keyring.decrypt(base64: $0.text, context: Self.context) },
            end: Position(length: endLength, mark: result[2].text),
            hasMore: endLength < length
        )
    }

    /// Appends records atomically, provided that the list still ends at `position`.
    ///
    /// - Parameters:
    ///   - records: At least one, and at most a few hundred.
    ///   - position: The end of the list as the caller last saw it.
    ///   - isReplacing: Whether to drop all earlier records in the same step.
    /// - Returns: False if the list has changed, in which case the caller has to read it first.
    /// - Throws: A `StoreError`. After `timedOut`, the records may still have been added.
    package func append(
        _ records: [[UInt8]],
        at position: Position,
        isReplacing: Bool = false
    ) async throws(StoreError) -> Bool {
        let encrypted = records.map { keyring.encryptToBase64($0, context: Self.context) }
        let script = runner.scripts.appendToRegistry(encrypted, at: position, isReplacing: isReplacing)
        return try await run(script) == .integer(1)
    }

    /// Re-encrypts all records, including superseded ones.
    ///
    /// Readers then start over, as they do after a compaction.
    package func reencrypt(in sweep: RedisSweep) async throws(StoreError) {
        try await sweep.reencrypt(runner.scripts.keys.registry, with: keyring) { _ in Self.context }
    }

    private func run(_ script: ScriptCall) async throws(StoreError) -> RedisReply {
        try await runner.run(script, timeout: Self.timeout).result
    }
}
