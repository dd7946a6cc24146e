package import KeeperCore
import RedisClient

/// The list in Redis through which nodes pass each other the entries of the registry, encrypted and oldest first.
///
/// It is only a means of transport. Redis may lose it or go back to an older one, which a reader notices because its
/// `Position` no longer fits.
package struct RegistryLog: Sendable {
    /// How far a node has read.
    package struct Position: Equatable, Sendable {
        package static let start = Position(length: 0, mark: "")

        package let length: Int
        /// The beginning of the last record, which is random and so tells this list from another of the same length.
        let mark: String
    }

    package struct Page: Sendable {
        /// Whether the page begins with the first record, because that was asked for or the position did not fit.
        package let isFromStart: Bool
        /// The records that were encrypted with the cluster's secret.
        package var records: [[UInt8]] = []
        /// The records that were encrypted with `cluster.previous-secret`.
        package var previousSecretRecords: [[UInt8]] = []
        package let end: Position
        package let hasMore: Bool
    }

    private static let context = "entry"
    private static let timeout = Duration.seconds(1)

    private let session: RedisSession
    private let keyring: Keyring

    /// Uses the store's connections, and so works for as long as the store does.
    package init(in store: RedisStore, cluster: String, keyring: Keyring) {
        session = store.session
        self.keyring = keyring.derived(for: "registry log \(cluster)")
    }

    /// The records after a position: at most 500, and little more than a megabyte.
    package func read(after position: Position) async throws(StoreError) -> Page {
        let result = try await run(session.scripts.readRegistry(after: position))
        guard let start = result[0].integer, let length = result[1].integer else {
            throw StoreError(RedisError.unexpectedReply)
        }
        let encryptedRecords = result[3].elements

        let isFromStart = start == 0
        let endLength = (isFromStart ? 0 : position.length) + encryptedRecords.count
        var page = Page(
            isFromStart: isFromStart,
            end: Position(length: endLength, mark: result[2].text),
            hasMore: endLength < length
        )
        for encrypted in encryptedRecords {
            if let record = keyring.primary.decrypt(base64: encrypted.text, context: Self.context) {
                page.records.append(record)
            } else if let record = keyring.secondary?.decrypt(base64: encrypted.text, context: Self.context) {
                page.previousSecretRecords.append(record)
            }
        }
        return page
    }

    /// Adds a few hundred records at most, all or none, provided that the list still ends at `position`.
    ///
    /// - Parameters:
    ///   - records: At least one.
    ///   - position: Where the caller has last seen the list end.
    ///   - isReplacing: Whether to drop all earlier records in the same step.
    /// - Returns: False if the list has changed, so that the caller has to read first.
    /// - Throws: After `timedOut`, the records may have been added all the same.
    package func append(
        _ records: [[UInt8]],
        at position: Position,
        isReplacing: Bool = false
    ) async throws(StoreError) -> Bool {
        let encrypted = records.map { keyring.encryptToBase64($0, context: Self.context) }
        let script = session.scripts.appendToRegistry(encrypted, at: position, isReplacing: isReplacing)
        return try await run(script) == .integer(1)
    }

    private func run(_ script: ScriptCall) async throws(StoreError) -> RedisReply {
        do {
            return try await session.runInBackground(script, before: .now + Self.timeout).result
        } catch {
            throw StoreError(error)
        }
    }
}
