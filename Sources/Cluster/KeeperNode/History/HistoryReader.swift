import Basics
import KeeperCore
import KeeperRegistry
import KeeperStore
import Threads

/// Reads the history of all nodes from the store's lists and the audit trail.
///
/// However many callers there are, the store is read at most twice a second: once for the newest entries, and once for
/// all entries.
struct HistoryReader: Sendable {
    private typealias Outcome = Result<[HistoryEntry], StoreError>

    private static let timeout = Duration.seconds(2)
    private static let shortLength = HistoryList.terms.capacity
    private static let fullLength = HistoryList.rotations.capacity

    private let store: any Store
    private let registrar: Registrar
    /// Keyed by the number of entries per list.
    private let reads = SharedReads<Int, Outcome>(lifetime: .seconds(1))

    init(store: any Store, registrar: Registrar) {
        self.store = store
        self.registrar = registrar
    }

    /// See `Diagnostics.history(matching:)`.
    func read(_ query: HistoryQuery) async -> History {
        let needsAllEntries = query.isSelective || query.limit > Self.shortLength
        let length = needsAllEntries ? Self.fullLength : Self.shortLength
        let stored = await reads.value(for: length) { await load(length: length) }

        let audited = registrar.state.registry.auditRecords
        var history = History(query.select(from: audited + ((try? stored.get()) ?? [])), limit: query.limit)
        if case .failure(let error) = stored {
            history.error = error
        }
        return history
    }

    private func load(length: Int) async -> Outcome {
        do {
            let terms = try await load(.terms, length: length)
            return .success(terms + (try await load(.rotations, length: length)))
        } catch {
            return .failure(error)
        }
    }

    /// Reads the newest entries of one list from the store.
    func load(_ list: HistoryList, length: Int) async throws(StoreError) -> [HistoryEntry] {
        let stored = try await store.history(list, limit: min(length, list.capacity), before: .now + Self.timeout)

        // A write that timed out and was retried may have been stored twice.
        return stored.withoutDuplicates.compactMap { try? JSON.decode(HistoryEntry.self, from: $0) }
    }
}
