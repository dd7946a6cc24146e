import Basics
import KeeperCore
import KeeperStore
import Threads

/// Reads the history of all nodes from the store.
///
/// However many callers there are, the store is read at most twice a second: once for the newest entries, and once for
/// all entries.
struct HistoryReader: Sendable {
    private typealias Outcome = Result<History, StoreError>

    private static let timeout = Duration.seconds(2)
    private static let shortLength = HistoryList.terms.capacity
    private static let fullLength = HistoryList.rotations.capacity

    private let store: any Store
    /// Keyed by the number of entries per list.
    private let reads = SharedReads<Int, Outcome>(lifetime: .seconds(1))

    init(store: any Store) {
        self.store = store
    }

    /// See `NodeAPI.history(of:limit:)`.
    func read(of app: AppID?, limit: Int) async throws(StoreError) -> History {
        // An app's entries may be anywhere in the list.
        let needsAllEntries = app != nil || limit > Self.shortLength
        let length = needsAllEntries ? Self.fullLength : Self.shortLength
        var history = try await reads.value(for: length) { await load(length: length) }.get()

        if let app {
            history.rotations.removeAll { $0.app?.app != app }
            history.changes.removeAll { $0.app?.app != app }
        }
        return History(
            terms: Array(history.terms.prefix(limit)),
            rotations: Array(history.rotations.prefix(limit)),
            changes: Array(history.changes.prefix(limit))
        )
    }

    private func load(length: Int) async -> Outcome {
        do {
            let terms = try await load(.terms, length: length)
            let rotations = try await load(.rotations, length: length)
            let changes = try await load(.changes, length: length)
            return .success(History(terms: terms, rotations: rotations, changes: changes))
        } catch {
            return .failure(error)
        }
    }

    private func load(_ list: HistoryList, length: Int) async throws(StoreError) -> [HistoryEntry] {
        let stored = try await store.history(list, limit: min(length, list.capacity), before: .now + Self.timeout)

        // A write that timed out and was retried may have been stored twice.
        let entries = stored.withoutDuplicates.compactMap { try? JSON.decode(HistoryEntry.self, from: $0) }
        return entries.sorted { $0.atMs > $1.atMs }
    }
}
