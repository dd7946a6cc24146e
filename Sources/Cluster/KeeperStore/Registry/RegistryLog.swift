package import Basics
import FoundationEssentials
package import KeeperCore
import RedisClient
import Storage

/// The list in Redis through which nodes pass each other the entries of the registry, sealed and oldest first.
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
        /// The records that open with the cluster's secret.
        package var records: [[UInt8]] = []
        /// The records that open with `cluster.previous-secret`.
        package var previouslySealedRecords: [[UInt8]] = []
        package let end: Position
        package let hasMore: Bool
    }

    private static let sealPurpose = "registry entry"
    private static let timeout = Duration.seconds(1)

    private let runner: ScriptRunner
    private let seal: Seal
    private let previousSeal: Seal?

    /// Uses the store's connections, and so works for as long as the store does.
    package init(in store: RedisStore, cluster: String, secret: Secret, previousSecret: Secret?) {
        runner = store.runner
        seal = Seal(secret: secret, cluster: cluster)
        previousSeal = previousSecret.map { Seal(secret: $0, cluster: cluster) }
    }

    /// The records after a position: at most 500, and little more than a megabyte.
    package func read(after position: Position) async throws(StoreError) -> Page {
        let result = try await run(runner.scripts.readRegistry(after: position))
        guard let start = result[0].integer, let length = result[1].integer else {
            throw StoreError(RedisError.unexpectedReply)
        }
        let sealedRecords = result[3].elements

        let isFromStart = start == 0
        let endLength = (isFromStart ? 0 : position.length) + sealedRecords.count
        var page = Page(
            isFromStart: isFromStart,
            end: Position(length: endLength, mark: result[2].text),
            hasMore: endLength < length
        )
        for sealed in sealedRecords.compactMap({ Data(base64Encoded: $0.text) }) {
            if let record = seal.open(bytes: sealed, for: Self.sealPurpose) {
                page.records.append(Array(record))
            } else if let record = previousSeal?.open(bytes: sealed, for: Self.sealPurpose) {
                page.previouslySealedRecords.append(Array(record))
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
        let sealed = records.map { seal.seal(bytes: $0, for: Self.sealPurpose).base64EncodedString() }
        let script = runner.scripts.appendToRegistry(sealed, at: position, isReplacing: isReplacing)
        return try await run(script) == .integer(1)
    }

    private func run(_ script: ScriptCall) async throws(StoreError) -> RedisReply {
        do {
            return try await runner.runInBackground(script, before: .now + Self.timeout).result
        } catch {
            throw StoreError(error)
        }
    }
}
