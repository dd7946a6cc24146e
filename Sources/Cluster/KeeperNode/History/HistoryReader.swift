import Basics
import KeeperCore
import KeeperStore

/// Reads the history of all nodes from the store.
///
/// However many callers there are, the store is read at most twice a second: once for the newest entries, and once for
/// all entries. Callers share these reads, so they run in `run`, where one caller that disconnects cannot cancel them
/// for the others.
struct HistoryReader: Sendable {
    private typealias Outcome = Result<History, StoreError>

    private struct Request {
        let askedAt = ContinuousClock.now
        let caller: AsyncStream<Outcome>.Continuation
    }

    private struct SharedRead {
        let outcome: Outcome
        /// Requests that were made before this time get this outcome.
        let validUntil: ContinuousClock.Instant
    }

    private static let timeout = Duration.seconds(2)
    private static let cacheLife = Duration.seconds(1)
    private static let shortLength = HistoryList.terms.capacity
    private static let fullLength = HistoryList.rotations.capacity

    private let store: any Store
    // These queues are bounded by the server, which limits the number of concurrent history requests.
    private let shortRequests = AsyncStream<Request>.makeStream()
    private let fullRequests = AsyncStream<Request>.makeStream()

    init(store: any Store) {
        self.store = store
    }

    /// See `NodeAPI.history(of:limit:)`.
    func read(of app: AppID?, limit: Int) async throws(StoreError) -> History {
        // The entries of one app may be anywhere in the list.
        let needsAllEntries = app != nil || limit > Self.shortLength
        var history = try await ask(needsAllEntries ? fullRequests.continuation : shortRequests.continuation)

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

    /// Serves requests until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await serve(shortRequests.stream, length: Self.shortLength) }
            group.addTask { await serve(fullRequests.stream, length: Self.fullLength) }
        }
    }

    private func ask(_ queue: AsyncStream<Request>.Continuation) async throws(StoreError) -> History {
        let (outcomes, caller) = AsyncStream<Outcome>.makeStream()
        guard case .enqueued = queue.yield(Request(caller: caller)) else { throw .unreachable(.closed) }
        guard let outcome = await outcomes.first(where: { _ in true }) else { throw .timedOut }
        return try outcome.get()
    }

    private func serve(_ requests: AsyncStream<Request>, length: Int) async {
        var latest: SharedRead?
        for await request in requests {
            if let latest, request.askedAt < latest.validUntil {
                request.caller.yield(latest.outcome)
                continue
            }

            let start = ContinuousClock.now
            let outcome = await load(length: length)
            // Requests that arrived during a slow read share its result, so that they do not wait for a second read.
            latest = SharedRead(outcome: outcome, validUntil: max(start + Self.cacheLife, .now))
            request.caller.yield(outcome)
        }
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
        var seen: Set<[UInt8]> = []
        let distinct = stored.filter { seen.insert($0).inserted }

        let entries = distinct.compactMap { try? JSON.decode(HistoryEntry.self, from: $0) }
        return entries.sorted { $0.atMs > $1.atMs }
    }
}
